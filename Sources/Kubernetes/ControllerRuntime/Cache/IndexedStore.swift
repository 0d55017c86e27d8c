internal import KubeObject
internal import KubeTypes
internal import Primitives

/// The cached objects of one watch, with their indexes.
///
/// An object lives in a numbered slot, so an index costs four bytes for each entry.
///
/// Invariant: `ordered` and every bucket of an index are sorted by key, and no bucket is empty.
struct IndexedStore: Sendable {
  typealias Slot = Int32

  private struct Index: Sendable {
    var definition: IndexDefinition
    var buckets: [String: [Slot]] = [:]
  }

  private var keys: [ObjectKey] = []
  private var objects: [PackedObject?] = []
  private var freeSlots: [Slot] = []
  private var slots: [ObjectKey: Slot] = [:]
  private(set) var ordered: [Slot] = []
  private var indexes: [Index] = []

  /// The first list has arrived.
  var isSynced = false
  /// The uptime since which the watch has been connected.
  var connectedSince: Duration?

  subscript(key: ObjectKey) -> PackedObject? { slots[key].flatMap { objects[Int($0)] } }

  func key(at slot: Slot) -> ObjectKey { keys[Int(slot)] }

  func object(at slot: Slot) -> PackedObject {
    guard let object = objects[Int(slot)] else { preconditionFailure("an index refers to a free slot") }
    return object
  }

  func slots(in namespace: String) -> ArraySlice<Slot> {
    let first = Self.position(of: ObjectKey(namespace: namespace, name: ""), in: ordered, keys)
    let end = Self.position(of: ObjectKey(namespace: namespace + "\0", name: ""), in: ordered, keys)
    return ordered[first..<end]
  }

  /// Returns nil if there is no such index.
  func slots(index name: String, _ value: String) -> [Slot]? {
    guard let position = indexes.firstIndex(where: { $0.definition.name == name }) else { return nil }
    return indexes[position].buckets[value] ?? []
  }

  mutating func add(_ definition: IndexDefinition) {
    guard !indexes.contains(where: { $0.definition.name == definition.name }) else { return }
    indexes.append(Index(definition: definition))
    for slot in ordered { reindex(indexes.count - 1, slot, from: nil, to: objects[Int(slot)]) }
  }

  /// Returns the object that was replaced.
  @discardableResult
  mutating func put(_ object: PackedObject, at key: ObjectKey) -> PackedObject? {
    let slot = slots[key] ?? allocate(key)
    let old = objects[Int(slot)]
    objects[Int(slot)] = object
    for index in indexes.indices { reindex(index, slot, from: old, to: object) }
    return old
  }

  @discardableResult
  mutating func remove(_ key: ObjectKey) -> PackedObject? {
    guard let slot = slots.removeValue(forKey: key) else { return nil }
    let old = objects[Int(slot)].take()
    for index in indexes.indices { reindex(index, slot, from: old, to: nil) }
    ordered.remove(at: Self.position(of: key, in: ordered, keys))
    keys[Int(slot)] = ObjectKey(name: "")
    freeSlots.append(slot)
    return old
  }

  private mutating func allocate(_ key: ObjectKey) -> Slot {
    if freeSlots.isEmpty {
      freeSlots.append(Slot(keys.count))
      keys.append(key)
      objects.append(nil)
    }
    let slot = freeSlots.removeLast()
    keys[Int(slot)] = key
    slots[key] = slot
    ordered.insert(slot, at: Self.position(of: key, in: ordered, keys))
    return slot
  }

  private mutating func reindex(_ index: Int, _ slot: Slot, from old: PackedObject?, to new: PackedObject?) {
    if let old, let new, indexes[index].definition.isUnchanged?(old, new) == true { return }
    let before = old.map(indexes[index].definition.values) ?? []
    let after = new.map(indexes[index].definition.values) ?? []
    guard before != after else { return }
    let keys = keys
    let key = keys[Int(slot)]
    // An object may have thousands of values, and the same value twice.
    let areDisjoint = before.isEmpty || after.isEmpty || (before.count == 1 && after.count == 1)
    let kept = areDisjoint ? [] : Set(before).intersection(after)
    for value in before where !kept.contains(value) {
      guard var bucket = indexes[index].buckets.removeValue(forKey: value) else { continue }
      let position = Self.position(of: key, in: bucket, keys)
      if position < bucket.count, bucket[position] == slot { bucket.remove(at: position) }
      if !bucket.isEmpty { indexes[index].buckets[value] = bucket }
    }
    for value in after where !kept.contains(value) {
      Self.insert(slot, into: &indexes[index].buckets[value, default: []], keys)
    }
  }

  private static func insert(_ slot: Slot, into bucket: inout [Slot], _ keys: [ObjectKey]) {
    let position = position(of: keys[Int(slot)], in: bucket, keys)
    if position == bucket.count || bucket[position] != slot { bucket.insert(slot, at: position) }
  }

  /// The position of the first slot whose key is not less than `key`.
  private static func position(of key: ObjectKey, in sorted: [Slot], _ keys: [ObjectKey]) -> Int {
    // Lists arrive in the order of their keys.
    if let last = sorted.last, keys[Int(last)] < key { return sorted.count }
    return sorted.partitioningIndex { !(keys[Int($0)] < key) }
  }
}
