internal import PKI
internal import Sharding

/// Random numbers for generated names. The system's generator makes a system call for each letter.
struct BufferedRandom: RandomNumberGenerator {
  private static let unused = PerThread<[UInt8]>([])

  static func number(below limit: Int) -> Int {
    var generator = BufferedRandom()
    return Int.random(in: 0..<limit, using: &generator)
  }

  func next() -> UInt64 {
    Self.unused.withOwn { bytes in
      if bytes.isEmpty { bytes = SecureRandom.bytes(1024) }
      defer { bytes.removeLast(8) }
      return bytes.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
  }
}
