internal import KubeClient
package import KubeObject

/// Objects by namespace and name, and by what index functions say of them.
///
/// Invariant: `indexed` has exactly the keys of those objects for which the functions give the value.
package struct IndexedObjects: Sendable {
  /// The values under which an object is found.
  package typealias Index = @Sendable (JSONValue) -> [String]

  private var objects: [ExactText: [ExactText: JSONValue]] = [:]
  private let indexes: [String: Index]
  private var indexed: [String: [ExactText: Set<ObjectKey>]] = [:]
  package private(set) var count = 0

  package init(indexes: [String: Index] = [:]) { self.indexes = indexes }

  package subscript(_ key: ObjectKey) -> JSONValue? {
    objects[ExactText(key.namespace)]?[ExactText(key.name)]
  }

  package var all: [JSONValue] { objects.values.flatMap(\.values) }
  package var keys: [ObjectKey] {
    objects.flatMap { space, named in
      named.keys.map { ObjectKey(namespace: space.text, name: $0.text) }
    }
  }

  package func objects(in namespace: String) -> [JSONValue] {
    objects[ExactText(namespace)].map { Array($0.values) } ?? []
  }

  /// None for an index that there isn't.
  package func objects(by index: String, _ value: String) -> [JSONValue] {
    (indexed[index]?[ExactText(value)] ?? []).compactMap { self[$0] }
  }

  /// Gives the one that it takes the place of.
  @discardableResult
  package mutating func put(_ object: JSONValue) -> JSONValue? {
    let key = object.key
    let old = objects[ExactText(key.namespace), default: [:]].updateValue(object, forKey: ExactText(key.name))
    if old == nil { count += 1 }
    reindex(key, from: old, to: object)
    return old
  }

  @discardableResult
  package mutating func remove(_ key: ObjectKey) -> JSONValue? {
    let space = ExactText(key.namespace)
    guard let old = objects[space]?.removeValue(forKey: ExactText(key.name)) else { return nil }
    if objects[space]?.isEmpty == true { objects[space] = nil }
    count -= 1
    reindex(key, from: old, to: nil)
    return old
  }

  private mutating func reindex(_ key: ObjectKey, from old: JSONValue?, to new: JSONValue?) {
    for (name, index) in indexes {
      let before = Set((old.map(index) ?? []).map(ExactText.init))
      let after = Set((new.map(index) ?? []).map(ExactText.init))
      guard before != after else { continue }
      for value in before.subtracting(after) {
        indexed[name]?[value]?.remove(key)
        if indexed[name]?[value]?.isEmpty == true { indexed[name]?[value] = nil }
      }
      for value in after.subtracting(before) {
        indexed[name, default: [:]][value, default: []].insert(key)
      }
    }
  }
}
