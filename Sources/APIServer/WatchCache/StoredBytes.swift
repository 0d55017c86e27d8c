/// An object's stored bytes, whole or as their difference from those of a similar object.
///
/// A difference is the length of the whole, and then steps. A step is a count of literal bytes, those bytes, and the
/// offset and length of a part of the base to copy. Counts take one byte, and the other numbers two.
///
/// Invariant: only `DeltaEncoder` makes differences, and they never leave the process.
struct StoredBytes: Sendable {
  /// Shared with all that are differences from it.
  let base: [UInt8]
  /// Empty if `base` is the whole.
  var delta: [UInt8] = []

  var count: Int { delta.isEmpty ? base.count : Int(delta[0]) | Int(delta[1]) << 8 }

  var whole: [UInt8] {
    guard !delta.isEmpty else { return base }
    var whole: [UInt8] = []
    whole.reserveCapacity(count)
    delta.withUnsafeBufferPointer { delta in
      base.withUnsafeBufferPointer { base in
        var at = 2
        while at < delta.count {
          let end = at + 1 + Int(delta[at])
          let offset = Int(delta[end]) | Int(delta[end + 1]) << 8
          let length = Int(delta[end + 2]) | Int(delta[end + 3]) << 8
          whole.append(contentsOf: UnsafeBufferPointer(rebasing: delta[(at + 1)..<end]))
          whole.append(contentsOf: UnsafeBufferPointer(rebasing: base[offset..<(offset + length)]))
          at = end + 4
        }
      }
    }
    return whole
  }
}
