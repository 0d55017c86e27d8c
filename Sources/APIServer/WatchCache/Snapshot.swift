/// All objects as they were at one revision. A copy costs next to nothing.
package struct Snapshot: Sendable {
  /// 0: nothing was loaded yet.
  package var revision: Int64 = 0
  package private(set) var objects = OrderedObjects()
  /// The same objects by the value of the indexed field, without those that can't be decoded; nil: there is
  /// no index.
  private var byField: OrderedObjects?
  /// What the objects take in memory.
  package private(set) var bytes = 0
  /// Of their keys and values alone, as the store has them.
  package private(set) var storedBytes = 0

  init(hasIndex: Bool = false) {
    byField = hasIndex ? OrderedObjects(byField: true) : nil
  }

  @discardableResult
  mutating func put(_ object: CachedObject) -> CachedObject? {
    let previous = objects.put(object)
    account(for: object, insteadOf: previous)
    return previous
  }

  /// Puts an object whose key comes after all others.
  mutating func append(_ object: CachedObject) {
    objects.append(object)
    account(for: object, insteadOf: nil)
  }

  @discardableResult
  mutating func remove(_ key: [UInt8]) -> CachedObject? {
    guard let previous = objects.remove(at: .init(key: key)) else { return nil }
    account(for: nil, insteadOf: previous)
    return previous
  }

  private mutating func account(for object: CachedObject?, insteadOf previous: CachedObject?) {
    bytes += (object?.footprint ?? 0) - (previous?.footprint ?? 0)
    storedBytes += (object?.storedBytes ?? 0) - (previous?.storedBytes ?? 0)
    if let previous, let value = previous.fieldValue, object?.fieldValue != value {
      byField?.remove(at: .init(field: value, key: previous.key))
    }
    if let object, object.fieldValue != nil { byField?.put(object) }
    assert(byField?.count ?? 0 <= objects.count, "the index has kept an object that is gone")
  }

  /// Takes back `changes`, which are all since `revision`.
  mutating func undo(_ changes: [Change], to revision: Int64) {
    for change in changes.reversed() {
      if let previous = change.previous { put(previous) } else { remove(change.key) }
    }
    self.revision = revision
  }

  /// Calls `body` for the objects from `start` on that may be selected, in the order of their keys, until it
  /// returns false.
  func forEach(_ selection: Selection, from start: [UInt8], _ body: (CachedObject) -> Bool) {
    let (objects, field) = order(for: selection)
    objects.forEach(prefix: selection.prefix, from: .init(field: field, key: start), body)
  }

  func count(_ selection: Selection, from start: [UInt8]) -> Int {
    let (objects, field) = order(for: selection)
    return objects.count(prefix: selection.prefix, from: .init(field: field, key: start))
  }

  /// An object that cannot be decoded belongs to every selection. The index lacks those, so it is used only
  /// if there are none.
  private func order(for selection: Selection) -> (OrderedObjects, field: [UInt8]) {
    if let byField, let field = selection.field, byField.count == objects.count { return (byField, field) }
    return (objects, [])
  }
}
