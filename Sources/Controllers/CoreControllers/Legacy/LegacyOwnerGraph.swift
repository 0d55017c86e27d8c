internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Who belongs to whom, as far as the watches have told; and what is to be looked at after each change.
/// Whether an object is really to be deleted is decided with what the server says then: the graph may lag.
///
/// Invariants:
/// - `dependents[owner]` has exactly the objects of `owned` that name it;
/// - an object is in `owned` only when it names an owner, and in `ending` only while it is being deleted with
///   dependents to see to. Of all others only the UID and the coordinates are known.
struct LegacyOwnerGraph: Sendable {
  enum Work: Hashable, Sendable {
    /// Does the object still belong to anyone?
    case dependent(LegacyObjectID)
    /// An object that ends: are its dependents seen to?
    case owner(LegacyObjectID)
    /// The dependent names an owner in another namespace, which its users are warned of.
    case invalidNamespace(dependent: Place, owner: LegacyOwnerReference)
  }

  /// Where an object is found.
  struct Place: Sendable, Hashable {
    let resource: GroupVersionResource
    let key: ObjectKey
    let uid: String
  }

  struct Owned: Sendable {
    let place: Place
    var owners: [LegacyOwnerReference]
    var isBeingDeleted: Bool
  }

  enum Ending: Sendable, Hashable {
    /// After its dependents.
    case foreground
    /// Its dependents stay.
    case orphaning
  }

  static let foregroundFinalizer = "foregroundDeletion"
  static let orphanFinalizer = "orphan"

  private var present:
    [LegacyObjectID: (resource: GroupVersionResource, coordinates: LegacyObjectCoordinates)] = [:]
  private(set) var owned: [LegacyObjectID: Owned] = [:]
  private var dependents: [LegacyObjectID: Set<LegacyObjectID>] = [:]
  private(set) var ending: [LegacyObjectID: (place: Place, how: Ending)] = [:]

  func isPresent(_ id: LegacyObjectID) -> Bool { present[id] != nil }
  func isEndingBeforeItself(_ id: LegacyObjectID) -> Bool { ending[id]?.how == .foreground }
  func dependents(of id: LegacyObjectID) -> [Owned] { (dependents[id] ?? []).compactMap { owned[$0] } }

  /// Whether the owner is present, and is the object that the reference names from the dependent's namespace.
  func resolves(_ owner: LegacyOwnerReference, from namespace: String) -> Bool {
    present[owner.id]?.coordinates.match(owner, from: namespace) == .exact
  }

  /// The dependents without whose end `id` must not end.
  func blocking(_ id: LegacyObjectID) -> [Owned] {
    dependents(of: id).filter { $0.owners.contains { $0.id == id && $0.isBlocking } }
  }

  static func ending(_ object: JSONValue) -> Ending? {
    guard object.at("metadata", "deletionTimestamp") != nil else { return nil }
    let finalizers = object.at("metadata", "finalizers")?.array ?? []
    if finalizers.contains(where: { $0.string == orphanFinalizer }) { return .orphaning }
    return finalizers.contains { $0.string == foregroundFinalizer } ? .foreground : nil
  }

  // MARK: What the watches tell

  mutating func apply(_ change: ReflectorState.Change, of resource: GroupVersionResource, kind: GroupKind)
    -> [Work]
  {
    switch change {
    case .put(let object): return put(object, resource, kind)
    case .remove(let object): return remove(LegacyObjectID(object.uid))
    case .replace(let objects):
      let kept = Set(objects.map { LegacyObjectID($0.uid) })
      let gone = present.filter { $0.value.resource == resource && !kept.contains($0.key) }
      return gone.keys.flatMap { remove($0) } + objects.flatMap { put($0, resource, kind) }
    }
  }

  private mutating func put(_ object: JSONValue, _ resource: GroupVersionResource, _ kind: GroupKind)
    -> [Work]
  {
    let id = LegacyObjectID(object.uid)
    var work: [Work] = []
    if present[id] == nil {
      present[id] = (
        resource, LegacyObjectCoordinates(kind: kind, namespace: object.namespace, name: object.name)
      )
      for dependent in dependents(of: id) {
        work += dependent.owners.filter { $0.id == id }.flatMap { verify($0, of: dependent.place) }
      }
    }
    let owners = LegacyOwnerReference.all(of: object)
    let how = Self.ending(object)
    // Most objects end here.
    if owners.isEmpty, how == nil, owned[id] == nil, ending[id] == nil { return work }
    let place = Place(resource: resource, key: object.key, uid: object.uid)
    let isBeingDeleted = object.at("metadata", "deletionTimestamp") != nil
    return work + link(id, place, owners, isBeingDeleted) + end(id, place, how)
  }

  /// The work for a reference that does not name a present object.
  private func verify(_ owner: LegacyOwnerReference, of dependent: Place) -> [Work] {
    switch present[owner.id]?.coordinates.match(owner, from: dependent.key.namespace) {
    case .exact: []
    case .otherKindOrName, nil: [.dependent(LegacyObjectID(dependent.uid))]
    case .otherNamespace:
      [.invalidNamespace(dependent: dependent, owner: owner), .dependent(LegacyObjectID(dependent.uid))]
    }
  }

  private mutating func link(
    _ id: LegacyObjectID, _ place: Place, _ owners: [LegacyOwnerReference], _ isBeingDeleted: Bool
  ) -> [Work] {
    let before = owned[id]?.owners ?? []
    owned[id] = owners.isEmpty ? nil : Owned(place: place, owners: owners, isBeingDeleted: isBeingDeleted)
    guard before != owners else { return [] }
    var work: [Work] = []
    for owner in before where !owners.contains(owner) {
      if !owners.contains(where: { $0.id == owner.id }) { unlink(id, from: owner.id) }
      // It may have been the last that held its owner.
      if isEndingBeforeItself(owner.id) { work.append(.owner(owner.id)) }
    }
    for owner in owners {
      dependents[owner.id, default: []].insert(id)
      work += verify(owner, of: place)
      if isEndingBeforeItself(owner.id) { work.append(.dependent(id)) }
    }
    return work
  }

  private mutating func end(_ id: LegacyObjectID, _ place: Place, _ how: Ending?) -> [Work] {
    let before = ending[id]?.how
    ending[id] = how.map { (place, $0) }
    guard let how, how != before else { return [] }
    return (how == .foreground ? (dependents[id] ?? []).map { .dependent($0) } : []) + [.owner(id)]
  }

  /// Also for an object that the server turned out not to have.
  mutating func remove(_ id: LegacyObjectID) -> [Work] {
    present[id] = nil
    ending[id] = nil
    var work: [Work] = []
    for owner in owned.removeValue(forKey: id)?.owners ?? [] {
      unlink(id, from: owner.id)
      if isEndingBeforeItself(owner.id) { work.append(.owner(owner.id)) }
    }
    return work + (dependents[id] ?? []).map { .dependent($0) }
  }

  private mutating func unlink(_ id: LegacyObjectID, from owner: LegacyObjectID) {
    dependents[owner]?.remove(id)
    if dependents[owner]?.isEmpty == true { dependents[owner] = nil }
  }
}
