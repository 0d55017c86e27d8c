internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Deletes objects whose owners are gone, and releases an owner once its dependents are deleted or orphaned. It
/// watches the metadata of every resource.
///
/// The cache only says which objects need a look. Whether one is deleted or changed follows from what the API server
/// says at that time, and the write holds only for the version that was read.
struct GarbageCollector: Reconciler {
  enum Step: Sendable {
    case discovered
    /// The response is the dependent.
    case dependentRead(ObjectLocation, uid: String)
    /// The responses are the owners that had to be looked up.
    case ownersRead(ObjectLocation, ObjectMeta, owners: [OwnerLookup])
    /// The responses are a batch of the dependents to orphan.
    case orphansRead(
      ObjectLocation, uid: String, dependents: [ObjectLocation], rest: ArraySlice<ObjectLocation>)
    case orphansWritten(ObjectLocation, uid: String, rest: ArraySlice<ObjectLocation>)
    /// The response is an owner that no longer needs this finalizer.
    case ownerRead(ObjectLocation, uid: String, finalizer: String)
  }

  static let discoveryKey = ObjectKey(name: "discovery")
  private static let discoveryAfterChangeKey = ObjectKey(name: "discovery-after-change")
  static let startKey = ObjectKey(name: "start")
  /// Any change of these may change what is served.
  private static let definitions: [GroupVersionResource] = [.customResourceDefinitions, .apiServices]
  private static let discoveryPeriod = Duration.seconds(30)
  /// After this time the collector starts without the resources that cannot be watched.
  private static let syncTimeout = Duration.seconds(30)

  let name = "garbage-collector-controller"
  let serviceAccount = "generic-garbage-collector"
  let queueName = "garbage_collector_attempt_to_delete"

  var graph = OwnerGraph()
  var resources = MonitoredResources()
  var absentOwners = AbsentOwners()
  /// How often each dependent of an owner that no watch reports has been checked.
  var polls: [ObjectLocation: Int] = [:]
  /// By UID, the owners whose deletion waits for their dependents. A reference may have a wrong name or kind.
  private var waitingOwners: [String: ObjectLocation] = [:]
  /// The uptime of the first discovery.
  private var discoveredAt: Duration?
  /// Until the watches are synced, an owner would seem to have no dependents.
  private var hasStarted = false

  func register(_ watches: inout Watches) { watches.start(Self.discoveryKey) }

  // MARK: Changes

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    let isDefinition = Self.definitions.contains(change.resource)
    let keys = affectedObjects(change, in: context.cache).map(\.workKey)
    return isDefinition ? keys + [Self.discoveryAfterChangeKey] : keys
  }

  func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) -> [ObjectKey] {
    hasStarted ? [] : [Self.startKey]
  }

  private mutating func affectedObjects(_ change: CacheChange, in cache: Cache) -> [ObjectLocation] {
    let (old, new) = (change.old?.metadata, change.new?.metadata)
    if let old, let new, Self.haveSameOwnership(old, new) { return [] }
    let location = ObjectLocation(resource: change.resource, key: change.key)
    graph.update(location, from: old, to: new)
    guard let uid = (new ?? old)?.uid else { return [] }
    waitingOwners[uid] = new?.pendingPropagation == nil ? nil : location
    if new == nil {
      polls[location] = nil
      // The objects of a watch that has ended are reported as deleted too, but may exist in another version.
      if let kind = resources.kind(of: change.resource) {
        absentOwners.insert(uid, kind: kind, key: change.key)
      }
    }
    guard hasStarted else { return [] }

    var affected: [ObjectLocation] = []
    if let new, needsAttention(new, in: cache) { affected.append(location) }
    if new == nil || (new?.pendingPropagation == .foreground && old?.pendingPropagation != .foreground) {
      affected += graph.dependents(of: uid)
    } else if old == nil, !change.key.namespace.isEmpty {
      affected += graph.dependents(of: uid).filter { $0.key.namespace != change.key.namespace }
    }
    // This may have been the last dependent that an owner was waiting for.
    for reference in old?.ownerReferences ?? [] {
      guard let owner = waitingOwners[reference.uid] else { continue }
      if !graph.hasDependent(of: reference.uid) || cached(owner, in: cache)?.pendingPropagation == .foreground
      {
        affected.append(owner)
      }
    }
    return affected
  }

  private static func haveSameOwnership(_ old: ObjectMeta, _ new: ObjectMeta) -> Bool {
    old.uid == new.uid && old.pendingPropagation == new.pendingPropagation
      && old.ownerReferences.elementsEqual(new.ownerReferences) {
        $0.uid == $1.uid && $0.blockOwnerDeletion == $1.blockOwnerDeletion && $0.name == $1.name
          && $0.kind == $1.kind && $0.apiVersion == $1.apiVersion
      }
  }

  /// Whether the object waits for its dependents, or has an owner that the cache does not show as present.
  func needsAttention(_ object: ObjectMeta, in cache: Cache) -> Bool {
    guard object.deletionTimestamp == nil else { return object.pendingPropagation != nil }
    return object.ownerReferences.contains { reference in
      cachedOwner(reference, from: object.namespace, in: cache).map(OwnerState.init) != .present
    }
  }

  func cachedOwner(_ reference: OwnerReference, from namespace: String, in cache: Cache) -> ObjectMeta? {
    guard case .location(let location) = resources.resolve(reference, from: namespace),
      let owner = cached(location, in: cache), exactly(owner.uid, reference.uid)
    else { return nil }
    return owner
  }

  /// The cache may also hold resources of other controllers, whose changes the collector does not learn of.
  func cached(_ location: ObjectLocation, in cache: Cache) -> ObjectMeta? {
    resources.kind(of: location.resource) == nil ? nil : cache.get(location.resource, location.key)?.metadata
  }

  // MARK: Reconciliation

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    switch key {
    case Self.discoveryKey:
      return .awaiting(.discovery, then: .discovered)
    case Self.discoveryAfterChangeKey:
      // It takes the API servers a moment to serve what a new CRD or APIService defines.
      plan.enqueue(Self.discoveryKey, after: .seconds(1))
      return plan
    case Self.startKey:
      return start(in: context)
    default:
      guard let location = ObjectLocation(workKey: key) else { return plan }
      guard let object = cached(location, in: context.cache), needsAttention(object, in: context.cache) else {
        polls[location] = nil
        return plan
      }
      guard object.deletionTimestamp == nil else { return release(location, object, in: context.cache) }
      return .awaiting(location.metadataRequest, then: .dependentRead(location, uid: object.uid))
    }
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  )
    -> ReconcilePlan<Step>
  {
    do throws(APIStatus) {
      switch step {
      case .discovered:
        return monitor(Discovery(try responses.first.body().array ?? []), at: context.uptime)
      case .dependentRead(let location, let uid):
        guard let object = try Self.object(in: responses.first, at: location), object.uid == uid else {
          return ReconcilePlan()
        }
        return try lookUpOwners(of: object, at: location, in: context.cache)
      case .ownersRead(let location, let object, let owners):
        return try collect(object, at: location, owners: owners, responses: responses, in: context.cache)
      case .orphansRead(let location, let uid, let dependents, let rest):
        return try orphan(dependents, read: responses, of: location, uid: uid, rest: rest)
      case .orphansWritten(let location, let uid, let rest):
        for case .failure(let error) in responses where !error.isNotFound { throw error }
        return readOrphans(rest, of: location, uid: uid)
      case .ownerRead(let location, let uid, let finalizer):
        guard let owner = try Self.object(in: responses.first, at: location), owner.uid == uid else {
          return ReconcilePlan()
        }
        return remove(finalizer, from: owner, at: location)
      }
    } catch {
      return .retrying(after: error)
    }
  }

  private mutating func monitor(_ discovery: Discovery, at uptime: Duration) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let (removed, added) = resources.update(to: discovery)
    graph.forgetResources { [resources] in resources.kind(of: $0) != nil }
    for resource in removed { plan.unsubscribe(resource) }
    for resource in added {
      plan.subscribe(resource, onlyOwnership: !Self.definitions.contains(resource))
    }
    discoveredAt = discoveredAt ?? uptime
    if !hasStarted { plan.enqueue(Self.startKey) }
    plan.requeue(after: Self.discoveryPeriod)
    return plan
  }

  private mutating func start(in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard !hasStarted, let discoveredAt else { return plan }
    let unsynced = resources.all.filter { !context.cache.isSynced($0) }
    if !unsynced.isEmpty {
      let wait = discoveredAt + Self.syncTimeout - context.uptime
      guard wait <= .zero else {
        plan.requeue(after: wait)
        return plan
      }
      let names = unsynced.map { "\($0.groupResource)" }.joined(separator: ", ")
      plan.log(.warning, "starting without resources that cannot be watched yet: \(names)")
    }
    hasStarted = true
    for resource in resources.all {
      for object in context.cache.list(resource) where needsAttention(object.metadata, in: context.cache) {
        plan.enqueue(ObjectLocation(resource: resource, key: object.key).workKey)
      }
    }
    return plan
  }

  // MARK: Requests

  /// Returns the metadata in the response to a get, or nil if there is no such object.
  static func object(in response: APIResponse?, at location: ObjectLocation) throws(APIStatus) -> ObjectMeta?
  {
    do {
      return Unstructured(try response.body()).metadata
    } catch {
      guard error.isNotFound else { throw error }
      // A version that is no longer served says nothing about its objects.
      guard error.details?.name.isEmpty == false else {
        throw .internalError(
          "\(location.resource.groupResource) is not served in version \(location.resource.version)")
      }
      return nil
    }
  }

  /// Returns a request that replaces one list in the metadata, if the object is still as it was read.
  static func patch(
    _ object: ObjectMeta, at location: ObjectLocation, _ field: String, to values: [JSONValue]
  )
    -> APIRequest
  {
    let metadata: JSONValue = ["resourceVersion": .string(object.resourceVersion), field: .array(values)]
    var request = APIRequest.patch(
      location.resource, location.key, uid: object.uid, .merge, ["metadata": metadata])
    request.onlyMetadata = true
    return request
  }
}
