internal import Glibc

/// RFC 1321, only for the header Content-MD5, on whose strength nothing rests. OpenSSL refuses MD5 in FIPS mode.
enum MD5 {
  private typealias State = (a: UInt32, b: UInt32, c: UInt32, d: UInt32)
  private typealias Step = (constant: UInt32, shift: UInt32, word: Int)

  private static let steps: [Step] = (0..<64).map { (index: Int) -> Step in
    let shifts: [[UInt32]] = [[7, 12, 17, 22], [5, 9, 14, 20], [4, 11, 16, 23], [6, 10, 15, 21]]
    let (strides, starts, round) = ([1, 5, 3, 7], [0, 1, 5, 0], index / 16)
    let sine: Double = sin(Double(index + 1))
    let word: Int = strides[round] * index + starts[round]
    return (UInt32(sine.magnitude * 0x1p32), shifts[round][index % 4], word % 16)
  }

  static func hash(_ bytes: [UInt8]) -> [UInt8] {
    var tail = Array(bytes.suffix(bytes.count % 64)) + [0x80]
    while tail.count % 64 != 56 { tail.append(0) }
    tail += withUnsafeBytes(of: UInt64(bytes.count * 8).littleEndian) { Array($0) }
    var state: State = (0x6745_2301, 0xEFCD_AB89, 0x98BA_DCFE, 0x1032_5476)
    for part in [bytes, tail] { add(blocks: part.count / 64, at: part, steps: steps, to: &state) }
    return withUnsafeBytes(of: state) { Array($0) }
  }

  /// Words are read in the machine's byte order, which is little-endian wherever Tern runs.
  private static func add(
    blocks count: Int, at bytes: UnsafeRawPointer, steps: UnsafePointer<Step>, to state: inout State
  ) {
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 16) { buffer in
      guard let words = buffer.baseAddress else { return }
      for block in 0..<count {
        memcpy(words, bytes + block * 64, 64)
        var (a, b, c, d) = state
        // A loop over a range would make a debug build many times slower.
        var index = 0
        while index < 64 {
          let mixed: UInt32 =
            if index < 16 { d ^ (b & (c ^ d)) } else if index < 32 { c ^ (d & (b ^ c)) } else if index < 48 {
              b ^ c ^ d
            } else { c ^ (b | ~d) }
          let step = steps[index]
          let sum: UInt32 = a &+ mixed &+ step.constant &+ words[step.word]
          let rest: UInt32 = 32 &- step.shift
          let rotated: UInt32 = (sum &<< step.shift) | (sum &>> rest)
          (a, b, c, d) = (d, b &+ rotated, b, c)
          index += 1
        }
        state = (state.a &+ a, state.b &+ b, state.c &+ c, state.d &+ d)
      }
    }
  }
}
