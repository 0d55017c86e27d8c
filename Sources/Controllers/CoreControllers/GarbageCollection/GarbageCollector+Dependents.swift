internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import PlantedBugs
internal import Timing

/// What is known about an owner before the API server is asked.
enum OwnerLookup: Sendable {
  case known(OwnerState)
  case unknown(ObjectLocation)
}

/// Deletes or disowns an object that has lost owners.
extension GarbageCollector {
  mutating func lookUpOwners(of object: ObjectMeta, at location: ObjectLocation, in cache: Cache)
    throws(APIStatus) -> ReconcilePlan<Step>
  {
    guard object.deletionTimestamp == nil else { return ReconcilePlan() }
    let references = object.ownerReferences
    let namespace = location.key.namespace
    var plan = ReconcilePlan<Step>()
    // As in Kubernetes, such an object is neither deleted nor changed until its reference is corrected.
    if !references.contains(where: { resources.resolve($0, from: namespace) == .outOfScope }) {
      var owners: [OwnerLookup] = []
      var requests: [APIRequest] = []
      for reference in references {
        let owner = try lookUp(reference, from: namespace, in: cache)
        if case .unknown(let place) = owner { requests.append(place.metadataRequest) }
        owners.append(owner)
      }
      plan =
        requests.isEmpty
        ? try collect(object, at: location, owners: owners, responses: [], in: cache)
        : .awaiting(requests, then: .ownersRead(location, object, owners: owners))
    }
    for reference in references where graph.isInOtherNamespace(reference.uid, than: namespace) {
      warn(object, at: location, ofInvalid: reference, in: &plan)
    }
    return plan
  }

  /// - Parameter responses: One for each owner that is unknown.
  mutating func collect(
    _ object: ObjectMeta, at location: ObjectLocation, owners: [OwnerLookup], responses: [APIResponse],
    in cache: Cache
  ) throws(APIStatus) -> ReconcilePlan<Step> {
    var responses = responses[...]
    var states: [OwnerState] = []
    var hasUnwatchedOwner = false
    for (reference, owner) in zip(object.ownerReferences, owners) {
      switch owner {
      case .known(let state): states.append(state)
      case .unknown(let place):
        if let found = try Self.object(in: responses.popFirst(), at: place), exactly(found.uid, reference.uid)
        {
          states.append(OwnerState(found))
          hasUnwatchedOwner = true
        } else {
          states.append(.absent)
          absentOwners.insert(reference.uid, kind: reference.groupVersionKind, key: place.key)
        }
      }
    }
    let verdict = DependentVerdict(
      object, owners: states, hasDependents: graph.hasDependent(of: object.uid),
      hasWaitingDependents: graph.hasDependent(of: object.uid) {
        cached($0, in: cache)?.pendingPropagation == .foreground
      })
    var plan = Self.plan(for: verdict, about: object, at: location)
    // No watch reports the deletion of such an owner, an Event for instance, so it is polled with back-off.
    let count = polls.removeValue(forKey: location) ?? 0
    if hasUnwatchedOwner {
      polls[location] = count + 1
      let backoff = Backoff(initial: .milliseconds(100), maximum: .milliseconds(409_600))
      plan.requeue(after: backoff.delay(afterFailures: count + 1))
    }
    return plan
  }

  private func lookUp(_ reference: OwnerReference, from namespace: String, in cache: Cache) throws(APIStatus)
    -> OwnerLookup
  {
    if let owner = cachedOwner(reference, from: namespace, in: cache) {
      return .known(OwnerState(owner))
    }
    if absentOwners.contains(reference, from: namespace)
      || PlantedControllerBug.collectorTrustsCache.isPlanted
    {
      return .known(.absent)
    }
    guard case .location(let location) = resources.resolve(reference, from: namespace) else {
      throw .internalError(
        "owner \(reference.name) has kind \(reference.groupVersionKind), which the server does not serve")
    }
    // A reference may contain any name. No object can have one that is not a path segment.
    let isName = !reference.name.isEmpty && NameRules.pathSegment(reference.name).isEmpty
    return isName ? .unknown(location) : .known(.absent)
  }

  private static func plan(
    for verdict: DependentVerdict, about object: ObjectMeta, at location: ObjectLocation
  )
    -> ReconcilePlan<Step>
  {
    var requests: [APIRequest] = []
    let references = object.ownerReferences
    switch verdict {
    case .keep: break
    case .disown(let uids):
      let lost = Set(uids)
      let kept = references.filter { !lost.contains($0.uid) }
      requests = [patch(object, at: location, "ownerReferences", to: kept.map(\.json))]
    case .delete(let propagation, let unblocks):
      var options = DeleteOptions(propagation: propagation, uid: object.uid)
      if unblocks, references.contains(where: { $0.blockOwnerDeletion == true }) {
        let unblocked = references.map { $0.with { $0.blockOwnerDeletion = false }.json }
        requests = [patch(object, at: location, "ownerReferences", to: unblocked)]
      } else {
        // Whoever has given the object another owner in the meantime wants to keep it.
        options.resourceVersion = object.resourceVersion
      }
      requests.append(.delete(location.resource, location.key, options))
    }
    var plan = ReconcilePlan<Step>()
    for request in requests { plan.send(request, ignoring: { $0.isNotFound }) }
    return plan
  }

  private func warn(
    _ object: ObjectMeta, at location: ObjectLocation, ofInvalid owner: OwnerReference,
    in plan: inout ReconcilePlan<Step>
  ) {
    guard let kind = resources.kind(of: location.resource) else { return }
    let namespace = location.key.namespace
    plan.event(
      RecordedEvent(
        RecordedEvent.Subject(
          apiVersion: kind.apiVersion, kind: kind.kind, key: location.key, uid: object.uid), .warning,
        reason: "OwnerRefInvalidNamespace",
        message: "ownerRef [\(owner.apiVersion)/\(owner.kind), namespace: \(namespace), name: \(owner.name), "
          + "uid: \(owner.uid)] does not exist in namespace \(goQuoted(namespace))"))
  }
}
