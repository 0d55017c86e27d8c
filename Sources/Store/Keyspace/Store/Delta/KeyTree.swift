internal import Primitives

/// Keys in order, each with the index of its newest version: leaves of sorted entries under one sorted list
/// of their first keys, and a table beside it for what needs no order. With the bounded number of keys that a
/// Delta holds, two levels are enough.
struct KeyTree {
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
  struct Leaf {
    /// How many leading bytes are equal in all keys that could belong here; 0 in the first and the last leaf.
    var shared = 0
    var slots: ContiguousArray<(digits: UInt32, number: Int32)> = []

    /// The four bytes after the shared ones, padded with zeros. Where these differ, they order keys.
    static func digits(of key: UnsafeRawBufferPointer, after shared: Int) -> UInt32 {
      var digits: UInt32 = 0
      for at in shared..<shared + 4 { digits = digits << 8 | UInt32(at < key.count ? key[at] : 0) }
      return digits
    }
  }

  private static let capacity = 128

  /// Keys are named by their numbers in `table`. No leaf is empty.
  private(set) var leaves: ContiguousArray<Leaf> = []
  private var firsts: ContiguousArray<Int32> = []
  private(set) var table = KeyTable()

  var count: Int { table.entries.count }
  var isEmpty: Bool { table.entries.isEmpty }

  /// The last leaf whose first key is not after `key`, or the first.
  private func leaf(for key: [UInt8]) -> Int {
    max(firsts.partitioningIndex { table.compare(Int($0), key) > 0 } - 1, 0)
  }

  /// The slot of the first entry of `leaf` that is not before `key`.
  private func slot(for key: [UInt8], in leaf: Int) -> Int {
    let digits = digits(of: key, in: leaf)
    return leaves[leaf].slots.partitioningIndex {
      $0.digits == digits ? table.compare(Int($0.number), key) >= 0 : $0.digits > digits
    }
  }

  private func digits(of key: [UInt8], in leaf: Int) -> UInt32 {
    key.withUnsafeBytes { Leaf.digits(of: $0, after: leaves[leaf].shared) }
  }

  /// The newest version of `key`; -1: it is not here.
  func head(of key: [UInt8]) -> Int32 {
    if case .number(let number) = table.find(key) { table.entries[number].head } else { -1 }
  }

  /// Makes `head` the newest version of `key`. Returns the key's number and the head before, or -1 for a new key.
  mutating func exchange(_ key: [UInt8], head: Int32) -> (number: Int32, previous: Int32) {
    switch table.find(key) {
    case .number(let number):
      return (Int32(number), table.exchange(number, head: head))
    case .free(let place, let tag):
      let number = Int32(count)
      table.insert(key, head: head, at: place, tag: tag)
      insert(key, number: number)
      return (number, -1)
    }
  }

  /// `key` is in no leaf yet.
  private mutating func insert(_ key: [UInt8], number: Int32) {
    if leaves.isEmpty {
      leaves.append(Leaf())
      firsts.append(number)
    }
    let at = leaf(for: key)
    let slot = slot(for: key, in: at)
    let digits = digits(of: key, in: at)
    leaves[at].slots.insert((digits, number), at: slot)
    if slot == 0 { firsts[at] = number }
    if leaves[at].slots.count >= KeyTree.capacity { split(at, insertedAt: slot) }
  }

  /// Keys that arrive in order leave full leaves behind.
  private mutating func split(_ at: Int, insertedAt slot: Int) {
    let count = leaves[at].slots.count
    let cut = at == leaves.count - 1 && slot == count - 1 ? slot : count / 2
    var right = Leaf(shared: leaves[at].shared)
    right.slots.reserveCapacity(KeyTree.capacity)
    right.slots.append(contentsOf: leaves[at].slots[cut...])
    leaves[at].slots.removeSubrange(cut...)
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
      leaves[at].slots[slot].digits = table.withKey(number) { Leaf.digits(of: $0, after: shared) }
    }
  }

  // MARK: Order

  /// The first entry that is not before `key`.
  func seek(_ key: [UInt8]) -> Place {
    if leaves.isEmpty { return Place(leaf: 0, slot: 0) }
    let leaf = leaf(for: key)
    let slot = slot(for: key, in: leaf)
    return slot < leaves[leaf].slots.count ? Place(leaf: leaf, slot: slot) : Place(leaf: leaf + 1, slot: 0)
  }

  var start: Place { Place(leaf: 0, slot: 0) }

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
