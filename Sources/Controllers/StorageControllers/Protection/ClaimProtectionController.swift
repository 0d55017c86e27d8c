internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Keeps a deleted claim until no pod on a node uses it.
///
/// The cache may lack a pod that was just scheduled, so the pods are listed before a claim is let go. The key of
/// that work is the namespace with an empty name, so that one list serves all of its claims.
struct ClaimProtectionController: Reconciler {
  private static let pageSize = 500
  private static let heldClaims = CacheIndex<PersistentVolumeClaim>("held-claims-by-namespace") { claim in
    ProtectionFinalizer.claim.holds(claim) ? [claim.namespace] : []
  }

  /// The list of pods. It has the claims that were being deleted before it began, and that no pod so far uses.
  struct Step: Sendable {
    var unused: [PersistentVolumeClaim]
  }

  let name = "persistentvolumeclaim-protection-controller"
  let serviceAccount = "pvc-protection-controller"
  let queueName = "pvcprotection"
  /// Without the watch, a claim that is in use is checked again every few seconds.
  var watchesPods = true

  func register(_ watches: inout Watches) {
    watches.index(Self.heldClaims)
    watches.watch(PersistentVolumeClaim.self) { _, new, _ in
      guard let new else { return [] }
      return [new.isDeleting ? ObjectKey(namespace: new.namespace, name: "") : new.key]
    }
    guard watchesPods else { return }
    watches.index(.podsByClaim)
    watches.index(.podsByOrdinaryClaim)
    watches.watch(Pod.self) { old, new, cache in
      guard let old, new?.isDeleting ?? true, cache.count(Self.heldClaims, old.namespace) > 0,
        !old.claimNames.isEmpty
      else { return [] }
      return [ObjectKey(namespace: old.namespace, name: "")]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard key.name.isEmpty else {
      let claim = context.cache.get(PersistentVolumeClaim.self, key)
      if let addition = claim.flatMap({ ProtectionFinalizer.claim.addition(to: $0) }) {
        plan.send(all: [addition])
      }
      return plan
    }
    let unused = context.cache.list(Self.heldClaims, key.namespace).filter { claim in
      guard watchesPods else { return true }
      let name = claim.key.description
      return !context.cache.list(.podsByOrdinaryClaim, name).contains { !$0.spec.nodeName.isEmpty }
        && !context.cache.list(.podsByClaim, name).contains { Self.keepsAsEphemeral($0, claim) }
    }
    return unused.isEmpty ? plan : Self.listPods(in: key.namespace, for: unused, continuation: "")
  }

  func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard case .success(let list) = responses.first else {
      plan.retry(
        because: "cannot list the pods that may use the deleted claims of namespace \(key.namespace)")
      return plan
    }
    var users: [String: [Pod]] = [:]
    var ordinary: Set<String> = []
    for pod in list.array(at: "items").map({ Pod($0) }) {
      for name in pod.claimNames { users[name, default: []].append(pod) }
      if !pod.spec.nodeName.isEmpty { ordinary.formUnion(pod.ordinaryClaimNames) }
    }
    let unused = step.unused.filter { claim in
      !ordinary.contains(claim.name)
        && !users[claim.name, default: []].contains { Self.keepsAsEphemeral($0, claim) }
    }
    let continuation = list.string(at: "metadata", "continue")
    if continuation.isEmpty || unused.isEmpty {
      plan.send(all: unused.map { ProtectionFinalizer.claim.removal(from: $0) }, despiteFailures: true)
    } else {
      plan = Self.listPods(in: key.namespace, for: unused, continuation: continuation)
    }
    // The cache may never show that pod, and then its deletion would not queue the claim either.
    if unused.count < step.unused.count { plan.enqueue(key, after: .seconds(5)) }
    return plan
  }

  private static func listPods(
    in namespace: String, for claims: [PersistentVolumeClaim], continuation: String
  ) -> ReconcilePlan<Step> {
    var options = ListOptions(limit: pageSize)
    options.continuation = continuation
    var plan = ReconcilePlan<Step>()
    plan.send(.list(Pod.resource, namespace: namespace, options))
    plan.resume(at: Step(unused: claims))
    return plan
  }

  /// A pod that has shut down may be waiting for the deletion of its own ephemeral claim, so it does not keep that.
  private static func keepsAsEphemeral(_ pod: Pod, _ claim: PersistentVolumeClaim) -> Bool {
    let hasShutDown = pod.isDeleting && pod.metadata.deletionGracePeriodSeconds == 0
    return !pod.spec.nodeName.isEmpty && !hasShutDown && claim.isOwned(by: pod)
  }
}
