internal import ControllerRuntime
internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness
internal import Scheduler

/// Evicts a pod of a lost node sooner than Kubernetes does, if a replacement can then run on another node. All other
/// pods are left to `TaintEvictionController`, because their best chance is that the node returns.
struct LostNodeEvictionController: Reconciler {
  /// The live reads of the Node, which confirms that it is lost, and of the admission webhooks.
  struct Step: Sendable {
    var sentAt: Duration
  }

  /// Room may become free for the pods that have stayed.
  private static let retryInterval = Duration.seconds(10)

  let name = "lost-node-eviction-controller"
  let serviceAccount = "node-controller"

  private let settings: NodeControllerSet.Settings
  /// When the pods of each lost node are next looked at. A new leader counts the delay anew.
  private var dueTimes: [String: Duration] = [:]
  /// By then the rate limit has passed, and the last replacements have taken their room.
  private var nextEviction = Duration.zero

  init(_ settings: NodeControllerSet.Settings) { self.settings = settings }

  func register(_ watches: inout Watches) {
    watches.observe(Node.self)
    watches.read(Pod.self)
    watches.read(EndpointSlice.self)
    watches.narrow(Lease.self, namespace: NodeLifecycleController.leaseNamespace)
    DefaultTolerations.register(&watches)
    PlacementTrial.register(&watches)
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    let name = change.key.name
    let isLost = change.new(Node.self).map(Self.isLost) == true && settings.nodeEvictionRate > 0
    dueTimes[name] = isLost ? dueTimes[name] ?? context.uptime + settings.lostNodeEvictionDelay : nil
    return isLost ? [change.key] : []
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let dueTime = dueTimes[key.name].map({ max($0, nextEviction) }) else { return plan }
    if context.uptime < dueTime {
      plan.requeue(after: dueTime - context.uptime)
    } else if mayEvict(from: key.name, in: context.cache),
      !replaceablePods(on: key.name, in: context.cache).isEmpty
    {
      plan.send(.get(Node.resource, key))
      plan.send(all: PodWebhooks.requests, despiteFailures: true)
      plan.resume(at: Step(sentAt: context.uptime))
    }
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    plan.requeue(after: .zero)
    guard let dueTime = dueTimes[key.name], max(dueTime, nextEviction) <= context.uptime else { return plan }
    dueTimes[key.name] = context.uptime + Self.retryInterval
    guard case .success(let node) = responses.first, Self.isLost(Node(node)),
      context.uptime - step.sentAt <= TaintEvictionController.maxDelay
    else { return plan }
    // An unreachable node keeps its label even if no node is left to ping it.
    if Node(node).isUnreachable, !Neighborhood(context.cache.list(Node.self)).isPinged(absent: key.name) {
      return plan
    }
    let doubted = Self.doubtedNodes(in: context.cache)
    guard doubted.count * 2 <= context.cache.count(Node.self),
      PodWebhooks.canRespond(Array(responses.dropFirst()), without: doubted, in: context.cache)
    else { return plan }
    var trial = PlacementTrial(context.cache, avoiding: doubted)
    for pod in replaceablePods(on: key.name, in: context.cache) where trial.replace(pod) {
      plan.evict(pod, because: "Node \(key.name) is lost, and another can run a replacement", at: context.now)
      nextEviction = context.uptime + .seconds(min(1 / settings.nodeEvictionRate, 1e9))
    }
    return plan
  }

  /// Without the taint, the scheduler could send the replacements back.
  private static func isLost(_ node: Node) -> Bool {
    guard node.annotations[Neighborhood.watchedAnnotation] != "false", !node.isInClusterShutdown else {
      return false
    }
    return node.silence == .lost && node.spec.taints.contains { $0.key == ConditionTaints.unreachable }
  }

  /// An owner who has lengthened the grace period or the node's Lease wants its pods to outlast longer outages.
  private func mayEvict(from node: String, in cache: Cache) -> Bool {
    let lease = cache.get(Lease.self, namespace: NodeLifecycleController.leaseNamespace, name: node)
    let seconds: Int = lease?.spec.leaseDurationSeconds ?? 0
    return Duration.seconds(seconds) <= LivenessTimes.lease && !settings.hasLongerGracePeriod
  }

  /// The nodes that may be down. One report is enough, because a dead node may have only one live neighbor left.
  private static func doubtedNodes(in cache: Cache) -> Set<String> {
    var doubted: Set<String> = []
    for node in cache.list(Node.self) {
      if node.silence != nil || node.isUnreachable {
        doubted.insert(node.name)
      } else if let report = node.neighborReport {
        for name in report.findings.keys where report.callsSilent(name) { doubted.insert(name) }
      }
    }
    return doubted
  }

  /// A StatefulSet waits until its pod is known to have stopped, and so does a volume for one node. A Job would lose its
  /// work, and count a failure. The most important pods come first.
  private func replaceablePods(on node: String, in cache: Cache) -> [Pod] {
    cache.pods(onNode: node).filter { pod in
      guard pod.isActive, ["ReplicaSet", "ReplicationController"].contains(pod.controller?.kind),
        let template = DefaultTolerations.template(of: pod, in: cache), template.nodeName.isEmpty,
        settings.defaultTolerations.apply(to: pod, from: template, in: cache)
      else { return false }
      return pod.claimNames.allSatisfy { name in
        let modes = cache.get(PersistentVolumeClaim.self, namespace: pod.namespace, name: name)?.spec
          .accessModes
        return modes?.contains { $0 == "ReadWriteMany" || $0 == "ReadOnlyMany" } == true
      }
    }.sorted { $0.spec.priority ?? 0 > $1.spec.priority ?? 0 }
  }
}
