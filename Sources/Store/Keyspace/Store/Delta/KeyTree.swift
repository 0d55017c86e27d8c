internal import Primitives

/// Keys in order, each with the index of its newest version: leaves of sorted entries under one sorted list
/// of their first keys, and a table beside it for what needs no order. With the bounded number of keys that a
/// Delta holds, two levels are enough.
struct KeyTree: ~Copyable {
  struct Entry {
    let key: [UInt8]
    var head: Int32
  }

  /// Where an entry stands; valid until the next insertion. At the end, `leaf` is the number of leaves.
  struct Place {
    var leaf: Int
    var slot: Int
  }

  /// A search compares four bytes of each key that lie in the leaf, since the key itself is a cache miss away
  /// ("poor man's normalized keys").
  struct Leaf: ~Copyable {
    struct Slot {
      var digits: UInt32
      var number: Int32
    }

    /// How many leading bytes are equal in all keys that could belong here; 0 in the first and the last leaf.
    var shared = 0
    var slots = UniqueBuffer<Slot>(capacity: KeyTree.capacity)

    /// The four bytes after the shared ones, padded with zeros. Where these differ, they order keys.
    static func digits(of key: UnsafeRawBufferPointer, after shared: Int) -> UInt32 {
      var digits: UInt32 = 0
      for at in shared..<shared + 4 { digits = digits << 8 | UInt32(at < key.count ? key[at] : 0) }
      return digits
    }
  }

  private static let capacity = 128

  /// Keys are named by their numbers in `table`. No leaf is empty.
  private var leaves = UniqueBuffer<Leaf>()
  private var firsts = UniqueBuffer<Int32>()
  private(set) var table = KeyTable()

  var count: Int { table.entries.count }
  var isEmpty: Bool { table.entries.isEmpty }
  var leafCount: Int { leaves.count }

  /// The last leaf whose first key is not after `key`, or the first.
  private func leaf(for key: UnsafeRawBufferPointer) -> Int {
    max(firsts.indices.partitioningIndex { table.compare(Int(firsts[$0]), key) > 0 } - 1, 0)
  }

  /// The slot of the first entry of `leaf` that is not before `key`.
  private func slot(for key: UnsafeRawBufferPointer, in leaf: Int) -> Int {
    let digits = Leaf.digits(of: key, after: leaves[leaf].shared)
    return leaves[leaf].slots.indices.partitioningIndex {
      let slot = leaves[leaf].slots[$0]
      return slot.digits == digits ? table.compare(Int(slot.number), key) >= 0 : slot.digits > digits
    }
  }

  /// Makes `head` the newest version of `key`, and returns the key's number. `found` is what `table` has just
  /// returned for it.
  mutating func setHead(_ head: Int32, of key: HashedKey, _ found: KeyTable.Found) -> Int32 {
    switch found {
    case .number(let number):
      table.setHead(head, of: number)
      return Int32(number)
    case .free(let place):
      let number = Int32(count)
      table.insert(key, head: head, at: place)
      insert(key.bytes, number: number)
      return number
    }
  }

  /// `key` is in no leaf yet.
  private mutating func insert(_ key: UnsafeRawBufferPointer, number: Int32) {
    if leaves.isEmpty {
      leaves.append(Leaf())
      firsts.append(number)
    }
    let at = leaf(for: key)
    let slot = slot(for: key, in: at)
    let digits = Leaf.digits(of: key, after: leaves[at].shared)
    leaves[at].slots.insert(Leaf.Slot(digits: digits, number: number), at: slot)
    if slot == 0 { firsts[at] = number }
    if leaves[at].slots.count == KeyTree.capacity { split(at, insertedAt: slot) }
  }

  /// Keys that arrive in order leave full leaves behind.
  private mutating func split(_ at: Int, insertedAt slot: Int) {
    let count = leaves[at].slots.count
    let cut = at == leaves.count - 1 && slot == count - 1 ? slot : count / 2
    var right = Leaf(shared: leaves[at].shared)
    for moved in cut..<count { right.slots.append(leaves[at].slots[moved]) }
    leaves[at].slots.removeLast(count - cut)
    firsts.insert(right.slots[0].number, at: at + 1)
    leaves.insert(right, at: at + 1)
    updateShared(at)
    updateShared(at + 1)
  }

  /// Every key between two others begins with what those have in common.
  private mutating func updateShared(_ at: Int) {
    guard at > 0, at + 1 < leaves.count else { return }
    let shared = zip(table.key(Int(firsts[at])), table.key(Int(firsts[at + 1]))).prefix { $0 == $1 }.count
    guard shared != leaves[at].shared else { return }
    leaves[at].shared = shared
    for slot in leaves[at].slots.indices {
      let number = Int(leaves[at].slots[slot].number)
      let digits = table.withKey(number) { Leaf.digits(of: $0, after: shared) }
      leaves[at].slots[slot].digits = digits
    }
  }

  // MARK: Order

  /// The first entry that is not before `key`.
  func seek(_ key: [UInt8]) -> Place {
    if leaves.isEmpty { return Place(leaf: 0, slot: 0) }
    let leaf = key.withUnsafeBytes { self.leaf(for: $0) }
    let slot = key.withUnsafeBytes { self.slot(for: $0, in: leaf) }
    return slot < leaves[leaf].slots.count ? Place(leaf: leaf, slot: slot) : Place(leaf: leaf + 1, slot: 0)
  }

  /// Visits the numbers of all keys, in the order of the keys.
  func forEachNumber(_ visit: (Int) -> Void) {
    for leaf in leaves.indices {
      for slot in leaves[leaf].slots.indices { visit(Int(leaves[leaf].slots[slot].number)) }
    }
  }

  /// Returns nil at the end.
  func entry(_ place: Place) -> Entry? {
    guard place.leaf < leaves.count else { return nil }
    let number = Int(leaves[place.leaf].slots[place.slot].number)
    return Entry(key: table.key(number), head: table.entries[number].head)
  }

  func advance(_ place: inout Place) {
    place.slot += 1
    if place.slot >= leaves[place.leaf].slots.count { place = Place(leaf: place.leaf + 1, slot: 0) }
  }
}
