internal import ControllerRuntime
internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Scheduler

/// Evicts a pod of a lost node sooner than Kubernetes does, if a replacement can then run on another node. All other
/// pods are left to `TaintEvictionController`, because their best chance is that the node returns.
struct LostNodeEvictionController: Reconciler {
  /// The live read of the Node, which confirms that it is lost.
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
    } else if !replaceablePods(on: key.name, in: context.cache).isEmpty {
      plan.send(.get(Node.resource, key))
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
    var trial = PlacementTrial(context.cache)
    for pod in replaceablePods(on: key.name, in: context.cache) where trial.replace(pod) {
      plan.evict(pod, because: "Node \(key.name) is lost, and another can run a replacement", at: context.now)
      nextEviction = context.uptime + .seconds(min(1 / settings.nodeEvictionRate, 1e9))
    }
    return plan
  }

  /// Without the taint, the scheduler could send the replacements back.
  private static func isLost(_ node: Node) -> Bool {
    node.silence == .lost && node.spec.taints.contains { $0.key == ConditionTaints.unreachable }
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
