internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Deletes the pods that no kubelet will: those of nodes that are gone, terminating ones that have no node or whose
/// node is out of service (KEP-2268), and the oldest terminated ones beyond a threshold.
///
/// Its keys are pods, the names of missing nodes, and `terminatedKey`.
struct PodGarbageCollector: Reconciler {
  enum Step {
    /// The node was read from the API server. These pods were bound to it before.
    case confirm([Pod])
  }

  static let terminatedKey = ObjectKey(name: "/terminated")
  /// How long a node must be missing. One that is deleted and registers again keeps its pods.
  static let quarantine = Duration.seconds(40)
  /// The period of upstream's collector. Terminated pods are sorted at most this often.
  private static let sweepInterval = Duration.seconds(20)
  private static let terminated = CacheIndex<Pod>("terminated-pods") {
    $0.isTerminal && !$0.isDeleting ? [""] : []
  }

  let name = "pod-garbage-collector-controller"
  let serviceAccount = "pod-garbage-collector"
  let queueName = "orphaned_pods_nodes"
  private let threshold: Int
  private var nextSweep = Duration.zero
  private var missingSince: [String: Duration] = [:]
  /// The UIDs of the pods whose node is confirmed to be gone.
  private var orphans: [ObjectKey: String] = [:]
  /// The uptime of the sweep that each terminating pod without a node waits for.
  private var unscheduled: [ObjectKey: Duration] = [:]

  init(terminatedPodThreshold: Int) { threshold = terminatedPodThreshold }

  func register(_ watches: inout Watches) {
    if threshold > 0 { watches.index(Self.terminated) }
    watches.watch(Pod.self) { [threshold] _, pod, cache in
      guard let pod, !pod.awaitsOnlyFinalizers else { return [] }
      var keys: [ObjectKey] = []
      let node = pod.spec.nodeName
      if !node.isEmpty, cache.get(Node.self, name: node) == nil { keys.append(ObjectKey(name: node)) }
      if Self.isStuckTerminating(pod, in: cache) { keys.append(pod.key) }
      if threshold > 0, pod.isTerminal, cache.count(Self.terminated, "") > threshold {
        keys.append(Self.terminatedKey)
      }
      return keys
    }
    watches.watch(Node.self) { old, new, cache in
      guard let name = (new ?? old)?.name else { return [] }
      let stuck = new?.isOutOfService == true ? cache.pods(onNode: name).filter(\.isDeleting).map(\.key) : []
      return old == nil || new == nil ? [ObjectKey(name: name)] + stuck : stuck
    }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    if key == Self.terminatedKey { return sweepTerminated(in: context) }
    return key.namespace.isEmpty ? checkNode(key.name, in: context) : collect(key, in: context)
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard case .confirm(let pods) = step, let failure = responses.first?.failure else {
      // The node exists, and the cache does not show it yet.
      missingSince[key.name] = context.uptime
      plan.requeue(after: Self.quarantine)
      return plan
    }
    guard failure.isNotFound else {
      plan.retry(because: "cannot read the node: \(failure.message)")
      return plan
    }
    missingSince[key.name] = nil
    plan.log("Deleting \(pods.count) pods because their node \(key.name) no longer exists")
    for pod in pods {
      orphans[pod.key] = pod.uid
      plan.enqueue(pod.key)
    }
    return plan
  }

  private mutating func checkNode(_ name: String, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let exists = context.cache.get(Node.self, name: name) != nil
    let pods =
      exists
      ? [] : context.cache.pods(onNode: name).filter { !$0.awaitsOnlyFinalizers && orphans[$0.key] != $0.uid }
    guard !pods.isEmpty else {
      missingSince[name] = nil
      return plan
    }
    let since = missingSince[name] ?? context.uptime
    missingSince[name] = since
    if context.uptime < since + Self.quarantine {
      plan.requeue(after: since + Self.quarantine - context.uptime)
    } else {
      plan.send(.get(Node.resource, ObjectKey(name: name)))
      plan.resume(at: .confirm(pods))
    }
    return plan
  }

  private mutating func collect(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let pod = context.cache.get(Pod.self, key).flatMap { $0.awaitsOnlyFinalizers ? nil : $0 }
    let isOrphan =
      pod.map { orphans[key] == $0.uid && context.cache.get(Node.self, name: $0.spec.nodeName) == nil }
      ?? false
    if !isOrphan { orphans[key] = nil }
    let awaitedSweep = unscheduled.removeValue(forKey: key)
    guard let pod, isOrphan || Self.isStuckTerminating(pod, in: context.cache) else { return plan }
    if pod.spec.nodeName.isEmpty {
      // Most such pods lose their last finalizer within milliseconds, so upstream's sweep rarely sees them. Clients
      // rely on that: Tekton replaces a waiting pod that disappears, but fails its run if the pod shows as Failed.
      let sweep = awaitedSweep ?? Self.sweepInterval * (Int(context.uptime / Self.sweepInterval) + 1)
      guard context.uptime >= sweep else {
        unscheduled[key] = sweep
        plan.requeue(after: sweep - context.uptime)
        return plan
      }
    }
    // A Job waits for the phase, and its failure policy reads the condition.
    if !pod.isTerminal { plan.send(Self.markFailed(pod, isOrphan: isOrphan, now: context.now)) }
    plan.send(.delete(pod, gracePeriodSeconds: 0))
    // The next reconcile forgets the orphan.
    if isOrphan { plan.requeue(after: .seconds(1)) }
    return plan
  }

  private mutating func sweepTerminated(in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let excess = context.cache.count(Self.terminated, "") - threshold
    guard excess > 0 else { return plan }
    guard context.uptime >= nextSweep else {
      plan.requeue(after: nextSweep - context.uptime)
      return plan
    }
    nextSweep = context.uptime + Self.sweepInterval
    let ranked = context.cache.list(Self.terminated, "").map { pod in
      (
        pod: pod,
        rank: (pod.status.reason == "Evicted" ? 0 : 1, pod.metadata.creationTimestamp?.seconds ?? 0, pod.name)
      )
    }
    let oldest = ranked.sorted { $0.rank < $1.rank }.prefix(excess)
    plan.send(all: oldest.map { APIRequest.delete($0.pod, gracePeriodSeconds: 0) }, despiteFailures: true)
    return plan
  }

  private static func isStuckTerminating(_ pod: Pod, in cache: Cache) -> Bool {
    guard pod.isDeleting else { return false }
    let node = pod.spec.nodeName
    return node.isEmpty || cache.get(Node.self, name: node)?.isOutOfService == true
  }

  private static func markFailed(_ pod: Pod, isOrphan: Bool, now: Timestamp) -> APIRequest {
    var status = PodStatus.with {
      $0.phase = .failed
      $0.observedGeneration = pod.metadata.generation
    }
    if isOrphan {
      let condition = PodCondition.with {
        $0.type = PodConditionType.disruptionTarget
        $0.status = .true
        $0.observedGeneration = pod.metadata.generation
        $0.reason = "DeletionByPodGC"
        $0.message = "PodGC: node no longer exists"
      }
      var changed = pod.status
      _ = changed.setCondition(condition, at: now)
      status.conditions = changed.conditions.filter { $0.type == condition.type }
    }
    // The resource version protects a phase that the kubelet has just reported.
    let metadata: JSONValue = ["resourceVersion": .string(pod.resourceVersion)]
    return .patch(pod, .strategicMerge, ["metadata": metadata, "status": status.json], subresource: "status")
  }
}

extension Pod {
  /// Whether deleting the pod again would change nothing.
  fileprivate var awaitsOnlyFinalizers: Bool {
    metadata.deletionGracePeriodSeconds == 0 && isTerminal && !metadata.finalizers.isEmpty
  }
}

extension Node {
  fileprivate var isOutOfService: Bool {
    spec.taints.contains { $0.key == "node.kubernetes.io/out-of-service" } && !isReady
  }
}
