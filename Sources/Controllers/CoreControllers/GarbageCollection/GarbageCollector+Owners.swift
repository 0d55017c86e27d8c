internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Releases an owner whose deletion waits until its dependents are deleted or orphaned.
extension GarbageCollector {
  /// Dependents are orphaned in batches, so that a conflict on one does not cost a read of all.
  private static let orphanBatchSize = 32

  func release(_ location: ObjectLocation, _ owner: ObjectMeta, in cache: Cache) -> ReconcilePlan<Step> {
    let uid = owner.uid
    func references(of dependent: ObjectLocation) -> [OwnerReference] {
      cached(dependent, in: cache)?.ownerReferences.filter { $0.uid == uid } ?? []
    }
    let isForeground = owner.pendingPropagation == .foreground
    if isForeground {
      // Each dependent was queued when the deletion began or when it appeared, and queues the owner when it goes.
      let isBlocked = graph.hasDependent(of: uid) {
        references(of: $0).contains { $0.blockOwnerDeletion == true }
      }
      guard !isBlocked else { return ReconcilePlan() }
    } else {
      let dependents = graph.dependents(of: uid).filter { !references(of: $0).isEmpty }
      guard dependents.isEmpty else { return readOrphans(dependents[...], of: location, uid: uid) }
    }
    let finalizer = isForeground ? PropagationFinalizer.foreground : PropagationFinalizer.orphan
    return .awaiting(location.metadataRequest, then: .ownerRead(location, uid: uid, finalizer: finalizer))
  }

  func readOrphans(_ dependents: ArraySlice<ObjectLocation>, of location: ObjectLocation, uid: String)
    -> ReconcilePlan<Step>
  {
    guard !dependents.isEmpty else {
      // The owner stays until the cache shows these writes. By then it also shows the dependents of the same
      // resources that it lacked, which would be deleted if the owner went first.
      var plan = ReconcilePlan<Step>()
      plan.requeue(after: .seconds(1))
      return plan
    }
    let batch = Array(dependents.prefix(Self.orphanBatchSize))
    return .awaiting(
      batch.map(\.metadataRequest),
      then: .orphansRead(location, uid: uid, dependents: batch, rest: dependents.dropFirst(batch.count)))
  }

  func orphan(
    _ dependents: [ObjectLocation], read responses: [APIResponse], of location: ObjectLocation, uid: String,
    rest: ArraySlice<ObjectLocation>
  ) throws(APIStatus) -> ReconcilePlan<Step> {
    var responses = responses[...]
    var patches: [APIRequest] = []
    for dependent in dependents {
      guard let object = try Self.object(in: responses.popFirst(), at: dependent) else { continue }
      let references = object.ownerReferences
      let kept = references.filter { $0.uid != uid }
      if kept.count < references.count {
        patches.append(Self.patch(object, at: dependent, "ownerReferences", to: kept.map(\.json)))
      }
    }
    guard !patches.isEmpty else { return readOrphans(rest, of: location, uid: uid) }
    return .awaiting(patches, then: .orphansWritten(location, uid: uid, rest: rest))
  }

  func remove(_ finalizer: String, from owner: ObjectMeta, at location: ObjectLocation) -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    guard owner.finalizers.contains(finalizer) else { return plan }
    let kept = owner.finalizers.filter { $0 != finalizer }
    plan.send(
      Self.patch(owner, at: location, "finalizers", to: kept.map { .string($0) }), ignoring: { $0.isNotFound }
    )
    return plan
  }
}
