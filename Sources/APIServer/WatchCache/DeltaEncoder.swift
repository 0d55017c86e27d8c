/// Turns objects into differences from a few that came shortly before them. The pods of a workload differ in little
/// more than their names, times and addresses, and those of two workloads still share their managed fields.
///
/// It goes through the object, and at each place looks for the next eight bytes in the base: where the last copy
/// would have gone on, and by a hash table. With the base `name:web-1;image:nginx:1.29`, the object
/// `name:web-2;image:nginx:1.29` becomes a copy of 9 bytes, the literal `2`, and a copy of 17 bytes.
struct DeltaEncoder: Sendable {
  private struct Base: Sendable {
    let bytes: [UInt8]
    /// An offset at which eight bytes with each hash stand.
    var offsets = [UInt16](repeating: 0, count: 1 << hashBits)

    init(_ bytes: [UInt8]) {
      self.bytes = bytes
      bytes.withUnsafeBytes { bytes in
        offsets.withUnsafeMutableBufferPointer { offsets in
          for at in 0...(bytes.count - wordBytes) { offsets[hash(word(bytes, at))] = UInt16(at) }
        }
      }
    }
  }

  /// Smaller objects gain little, and the offsets in larger ones would not fit.
  private static let sizes = 256...Int(UInt16.max)
  private static let maxBases = 4
  private static let hashBits = 13
  private static let wordBytes = 8
  /// After so many differences of more than a quarter of their objects, the next such object becomes a base.
  private static let maxPoorDeltas = 32

  /// The one that was last of use comes first.
  private var bases: [Base] = []
  private var poorDeltas = 0

  /// An object that no base halves stays whole, and becomes one.
  mutating func encode(_ value: [UInt8]) -> StoredBytes {
    guard Self.sizes.contains(value.count) else { return StoredBytes(base: value) }
    var best: (index: Int, delta: [UInt8])?
    // A difference keeps its base in memory, so a small object must not have a large one.
    for index in bases.indices where bases[index].bytes.count <= 2 * value.count {
      guard let delta = Self.delta(of: value, from: bases[index], limit: best?.delta.count ?? value.count / 2)
      else { continue }
      best = (index, delta)
      if delta.count <= value.count / 4 { break }
    }
    if let best, best.delta.count > value.count / 4 { poorDeltas += 1 }
    guard let best, poorDeltas <= Self.maxPoorDeltas else {
      bases = [Base(value)] + bases.prefix(Self.maxBases - 1)
      poorDeltas = 0
      return StoredBytes(base: value)
    }
    bases.insert(bases.remove(at: best.index), at: 0)
    return StoredBytes(base: bases[0].bytes, delta: best.delta)
  }

  /// Returns nil if it would take more than `limit` bytes.
  private static func delta(of value: [UInt8], from base: Base, limit: Int) -> [UInt8]? {
    var steps = Steps(length: value.count, capacity: limit)
    let isWithinLimit = value.withUnsafeBytes { value in
      base.bytes.withUnsafeBytes { bytes in
        var (at, literalStart, shift) = (0, 0, 0)
        while at + wordBytes <= value.count, steps.bytes.count + at - literalStart <= limit {
          let hashed = Int(base.offsets[hash(word(value, at))])
          let (near, far) = (match(value, at, bytes, at + shift), match(value, at, bytes, hashed))
          guard max(near, far) >= wordBytes else {
            at += 1
            continue
          }
          if far > near { shift = hashed - at }
          steps.add(value[literalStart..<at], thenCopy: max(near, far), from: at + shift)
          at += max(near, far)
          literalStart = at
        }
        guard steps.bytes.count + value.count - literalStart <= limit else { return false }
        if literalStart < value.count { steps.add(value[literalStart...], thenCopy: 0, from: 0) }
        return steps.bytes.count <= limit
      }
    }
    // The copy has no spare capacity.
    return isWithinLimit ? steps.bytes.withUnsafeBufferPointer { Array($0) } : nil
  }

  /// How many bytes are the same from these offsets on. It may miss the last few of either.
  @inline(__always)
  private static func match(
    _ value: UnsafeRawBufferPointer, _ at: Int, _ base: UnsafeRawBufferPointer, _ offset: Int
  ) -> Int {
    let last = min(value.count - at, base.count - offset) - wordBytes
    var length = 0
    while length <= last {
      let difference = word(value, at + length) ^ word(base, offset + length)
      guard difference == 0 else { return length + difference.trailingZeroBitCount / 8 }
      length += wordBytes
    }
    return length
  }

  @inline(__always)
  private static func word(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> UInt64 {
    UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
  }

  /// Knuth's multiplicative hash. Collisions cost only compression.
  @inline(__always)
  private static func hash(_ word: UInt64) -> Int { Int((word &* 0x9E37_79B9_7F4A_7C15) >> (64 - hashBits)) }
}

/// Writes a difference in the format of `StoredBytes`.
private struct Steps {
  var bytes: [UInt8] = []

  init(length: Int, capacity: Int) {
    bytes.reserveCapacity(capacity)
    add(length)
  }

  mutating func add(_ literal: Slice<UnsafeRawBufferPointer>, thenCopy length: Int, from offset: Int) {
    var rest = literal
    repeat {
      let part = rest.prefix(Int(UInt8.max))
      rest = rest.dropFirst(part.count)
      bytes.append(UInt8(part.count))
      bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: part))
      add(offset)
      add(rest.isEmpty ? length : 0)
    } while !rest.isEmpty
  }

  private mutating func add(_ number: Int) {
    bytes.append(UInt8(number & 0xFF))
    bytes.append(UInt8(number >> 8))
  }
}
