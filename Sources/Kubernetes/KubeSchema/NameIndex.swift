/// Finds the place of a name in a fixed list of ASCII names.
///
/// Each field of each object that is written is looked up here, and `Dictionary` spends most of that on SipHash. A
/// weak hash is safe because clients cannot add names: the longest probe is fixed when the index is built.
package final class NameIndex: Sendable {
  private let names: [String]
  /// Open addressing; -1 is an empty slot. The count is a power of two, and most slots are empty.
  private let slots: [Int16]

  /// The names must be distinct.
  package init(_ names: [String]) {
    var size = 4
    while size < names.count * 4 { size *= 2 }
    var slots = [Int16](repeating: -1, count: size)
    for (place, name) in names.enumerated() {
      var slot = Self.hash(name) & (size - 1)
      while slots[slot] >= 0 { slot = (slot + 1) & (size - 1) }
      slots[slot] = Int16(place)
    }
    self.names = names
    self.slots = slots
  }

  package subscript(_ name: String) -> Int? {
    let mask = slots.count &- 1
    var slot = Self.hash(name) & mask
    while slots[slot] >= 0 {
      let place = Int(slots[slot])
      // Other spellings of an ASCII name, which `==` accepts, are longer.
      if names[place].utf8.count == name.utf8.count, names[place] == name { return place }
      slot = (slot &+ 1) & mask
    }
    return nil
  }

  @inline(__always)
  private static func hash(_ name: String) -> Int {
    name.utf8.withContiguousStorageIfAvailable { bytes in
      guard let first = bytes.first, let last = bytes.last else { return 0 }
      let sample = bytes.count << 24 | Int(first) << 16 | Int(bytes[bytes.count / 2]) << 8 | Int(last)
      return (sample &* 0x61C8_8646_80B5_83EB) >> 40
    } ?? 0
  }
}
