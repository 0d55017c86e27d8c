internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Leads from the UID of an owner to the objects that name it. Everything else about an object is in the cache, so
/// the graph costs about 100 bytes for each, and shares its names with the cache.
///
/// Invariants:
/// - `dependents[owner]` has exactly the observed objects that name this owner, and is never empty.
/// - `namespaces` has exactly the observed objects that are namespaced.
/// - `resources` counts the entries of `dependents` that each resource has, and `resourceNumbers` is its inverse.
struct OwnerGraph: Sendable {
  private struct Dependent: Hashable, Comparable {
    /// A key of `resources`.
    let resource: Int
    let key: ObjectKey

    static func < (one: Self, other: Self) -> Bool { (one.resource, one.key) < (other.resource, other.key) }
  }

  private var resources: [Int: (name: GroupVersionResource, references: Int)] = [:]
  private(set) var resourceNumbers: [GroupVersionResource: Int] = [:]
  private var lastNumber = 0
  private var dependents: [ObjectID: Set<Dependent>] = [:]
  /// The hash of each object's namespace, which serves only to warn of references across namespaces.
  private var namespaces: [ObjectID: Int] = [:]

  var isEmpty: Bool { dependents.isEmpty && namespaces.isEmpty }

  mutating func update(_ location: ObjectLocation, from old: ObjectMeta?, to new: ObjectMeta?) {
    let dependent = Dependent(resource: number(of: location.resource), key: location.key)
    if let old {
      namespaces[ObjectID(old.uid)] = nil
      for owner in old.ownerReferences.map({ ObjectID($0.uid) }) {
        if dependents[owner]?.remove(dependent) != nil { resources[dependent.resource]?.references -= 1 }
        if dependents[owner]?.isEmpty == true { dependents[owner] = nil }
      }
    }
    guard let new else { return }
    if !location.key.namespace.isEmpty { namespaces[ObjectID(new.uid)] = location.key.namespace.hashValue }
    for owner in new.ownerReferences {
      let isNew = dependents[ObjectID(owner.uid), default: []].insert(dependent).inserted
      if isNew { resources[dependent.resource]?.references += 1 }
    }
  }

  /// Forgets the names of resources that are not watched, once the last of their dependents is gone.
  mutating func forgetResources(unless isWatched: (GroupVersionResource) -> Bool) {
    for (number, resource) in resources where resource.references == 0 && !isWatched(resource.name) {
      resources[number] = nil
      resourceNumbers[resource.name] = nil
    }
  }

  /// Returns the objects that name this owner, in a fixed order.
  func dependents(of uid: String) -> [ObjectLocation] {
    (dependents[ObjectID(uid)] ?? []).sorted().map(location)
  }

  func hasDependent(of uid: String, where isWanted: (ObjectLocation) -> Bool = { _ in true }) -> Bool {
    dependents[ObjectID(uid)]?.contains { isWanted(location($0)) } ?? false
  }

  /// Whether an object with this UID is known, and is in another namespace than this one.
  func isInOtherNamespace(_ uid: String, than namespace: String) -> Bool {
    namespaces[ObjectID(uid)].map { $0 != namespace.hashValue } ?? false
  }

  private func location(_ dependent: Dependent) -> ObjectLocation {
    guard let resource = resources[dependent.resource] else {
      preconditionFailure("a dependent has outlived its resource")
    }
    return ObjectLocation(resource: resource.name, key: dependent.key)
  }

  private mutating func number(of resource: GroupVersionResource) -> Int {
    if let number = resourceNumbers[resource] { return number }
    lastNumber += 1
    resourceNumbers[resource] = lastNumber
    resources[lastNumber] = (resource, 0)
    return lastNumber
  }
}
