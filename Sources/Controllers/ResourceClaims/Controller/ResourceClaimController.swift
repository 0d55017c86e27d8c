package import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
package import KubeObject
package import KubeTypes

/// Generates the ResourceClaims of pods from templates, and frees a claim when its last pod is done (KEP-4381).
///
/// The queue has the keys of pods, and those of claims with the prefix `claim/` before the name.
package struct ResourceClaimController: Reconciler {
  package enum Step: Sendable {
    /// The consumers with these UIDs, which the cache lacks, have been read from the API.
    case readConsumers(ResourceClaim, uids: [String])
    case deallocated
  }

  private static let claimPrefix = "claim/"
  private static let podsBySource = CacheIndex<Pod>("pods-by-resource-claim-or-template") { pod in
    let references = pod.claimReferences
    guard !references.isEmpty else { return [] }
    let names = references.flatMap { [$0.key?.name, $0.template] }.compactMap { $0 }
    return Set(names).sorted().map { "\(pod.namespace)/\($0)" }
  }

  package let name = "resourceclaim-controller"
  package let serviceAccount = "resource-claim-controller"
  package let eventSource = "resource_claim"
  package let queueName = "resource_claim"

  package init() {}

  package func register(_ watches: inout Watches) {
    watches.index(Self.podsBySource)
    watches.watch(Pod.self) { old, new, cache in
      guard let pod = new ?? old else { return [] }
      guard new == nil || pod.isDoneWithClaims else {
        return pod.spec.resourceClaims.isEmpty ? [] : [pod.key]
      }
      guard cache.count(ResourceClaim.self) > 0 else { return [] }
      let owned = cache.list(ResourceClaim.self, controlledBy: pod.uid).map(\.key)
      return (pod.claimReferences.compactMap(\.key) + owned).map(Self.queueKey)
    }
    watches.watch(ResourceClaim.self) { old, new, cache in
      guard let claim = new ?? old else { return [] }
      return [Self.queueKey(ofClaim: claim.key)] + cache.keys(Self.podsBySource, claim.key.description)
    }
    watches.owns(ResourceClaim.self, ownedBy: Pod.self)
    watches.watch(ResourceClaimTemplate.self) { _, new, cache in
      new.map { cache.keys(Self.podsBySource, $0.key.description) } ?? []
    }
  }

  private static func queueKey(ofClaim key: ObjectKey) -> ObjectKey {
    ObjectKey(namespace: key.namespace, name: claimPrefix + key.name)
  }

  package func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let cache = context.cache
    guard key.name.hasPrefix(Self.claimPrefix) else {
      guard let pod = cache.get(Pod.self, key), !pod.isDeleting, !pod.isTerminal else { return plan }
      return provideClaims(for: pod, in: cache)
    }
    let name = String(key.name.dropFirst(Self.claimPrefix.count))
    guard let claim = cache.get(ResourceClaim.self, namespace: key.namespace, name: name) else { return plan }
    // The cache may lag behind the scheduler's, so only the API can say that a pod is gone.
    let unknown = claim.status.reservedFor.filter {
      $0.isPod && cache.get(Pod.self, namespace: key.namespace, name: $0.name)?.uid != $0.uid
    }
    guard !unknown.isEmpty else { return release(claim, fromDeleted: [], in: cache) }
    let reads = unknown.map {
      APIRequest.get(Pod.resource, ObjectKey(namespace: key.namespace, name: $0.name))
    }
    plan.send(all: reads, despiteFailures: true, ignoring: { $0.isNotFound })
    plan.resume(at: .readConsumers(claim, uids: unknown.map(\.uid)))
    return plan
  }

  package func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    for case .failure(let failure) in responses where !failure.isNotFound {
      plan.retry(after: failure)
      return plan
    }
    switch step {
    case .readConsumers(let claim, let uids):
      let deleted = zip(uids, responses).filter { uid, response in (try? response.get())?.uid != uid }.map(
        \.0)
      plan = release(claim, fromDeleted: deleted, in: context.cache)
      // After a relist the cache may never show such a pod, and then its deletion queues nothing.
      if deleted.count < uids.count { plan.requeue(after: .seconds(5)) }
    case .deallocated:
      for case .success(let claim) in responses { removeFinalizer(of: ResourceClaim(claim), &plan) }
    }
    return plan
  }

  /// Ends the reservations of the pods that are done or have one of these UIDs.
  private func release(_ claim: ResourceClaim, fromDeleted uids: [String], in cache: Cache) -> ReconcilePlan<
    Step
  > {
    func isDone(_ name: String, _ uid: String) -> Bool {
      guard let pod = cache.get(Pod.self, namespace: claim.namespace, name: name), pod.uid == uid else {
        return uids.contains(uid)
      }
      return pod.isDoneWithClaims
    }
    var plan = ReconcilePlan<Step>()
    let remaining = claim.status.reservedFor.filter { !$0.isPod || !isDone($0.name, $0.uid) }
    let hasShrunk = remaining.count < claim.status.reservedFor.count
    // Without the finalizer, the allocation is not a scheduler's, and whoever has made it also removes it.
    if remaining.isEmpty, claim.hasFinalizer, hasShrunk || claim.isDeleting {
      if claim.status.allocation == nil {
        removeFinalizer(of: claim, &plan)
      } else {
        plan.send(.updateStatus(claim.with { $0.status = ResourceClaimStatus() }))
        plan.resume(at: .deallocated)
      }
    } else if hasShrunk {
      plan.send(.updateStatus(claim.with { $0.status.reservedFor = remaining }))
    } else if remaining.isEmpty, !claim.isDeleting, let owner = claim.controller,
      isDone(owner.name, owner.uid)
    {
      plan.send(.delete(claim))
    }
    return plan
  }

  /// The patch requires the claim's version, because a scheduler may have allocated the claim again.
  private func removeFinalizer(of claim: ResourceClaim, _ plan: inout ReconcilePlan<Step>) {
    let others = claim.metadata.finalizers.filter { $0 != ResourceClaim.finalizer }
    let metadata: JSONValue = [
      "resourceVersion": .string(claim.resourceVersion), "finalizers": .strings(others),
    ]
    plan.send(.patch(claim, .merge, ["metadata": metadata]), ignoring: { $0.isNotFound })
  }
}

extension Pod {
  /// A terminating pod on a node keeps its devices until its kubelet reports that it has ended.
  fileprivate var isDoneWithClaims: Bool { isTerminal || (isDeleting && spec.nodeName.isEmpty) }
}

extension ResourceClaimConsumerReference {
  var isPod: Bool { apiGroup.isEmpty && resource == "pods" }
}
