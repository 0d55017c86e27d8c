internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Deletes the pods that do not, or no longer, tolerate the NoExecute taints of their node.
///
/// Each toleration counts from the time at which its own taint arrived.
///
/// A timer that was running when leadership began goes on from the taint's `timeAdded`. That time may include an
/// outage and is from another clock, so such a timer has at least `nodeMonitorGracePeriod` left, or the whole
/// toleration if that is shorter. The same holds after the control plane was found to be away.
struct TaintEvictionController: Reconciler {
  /// Queued after the cached objects have been replayed. No pod has this key.
  static let startKey = ObjectKey(name: "/start")
  /// A timer or response that is later than this points to a pause or an outage.
  static let maxDelay = Duration.seconds(5)

  /// The live read of the node, which confirms its taints.
  struct Step: Sendable {
    var sentAt: Duration
  }

  private struct Timer {
    /// The uptime from which each toleration counts, by `timerKey(of:)`. It is negative if that was before the
    /// process started.
    var starts: [String: Duration] = [:]
    /// Since when this process has been in charge without an interruption.
    var watchedSince: Duration
    var wakeUp: Duration?
    var isInterrupted = false
  }

  let name = "taint-eviction-controller"
  let serviceAccount = "node-controller"
  let queueName = "noexec_taint_pod"

  private let settings: NodeControllerSet.Settings
  private var taintedNodes: Set<String> = []
  private var timers: [ObjectKey: Timer] = [:]
  /// The pods that were on a tainted node when leadership began, until they are first reconciled.
  private var inherited: Set<ObjectKey> = []
  private var hasStarted = false

  init(_ settings: NodeControllerSet.Settings) { self.settings = settings }

  func register(_ watches: inout Watches) {
    watches.observe(Node.self)
    watches.observe(Pod.self)
    if settings.extendsFormerTolerations { DefaultTolerations.register(&watches) }
    watches.start(Self.startKey)
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    var keys: [ObjectKey] = []
    if let (old, new) = change.as(Node.self) {
      let taints = Self.evictingTaints(new)
      if taints.isEmpty { taintedNodes.remove(change.key.name) } else { taintedNodes.insert(change.key.name) }
      if taints != Self.evictingTaints(old) { keys = context.cache.pods(onNode: change.key.name).map(\.key) }
    } else if let pod = change.new(Pod.self) {
      if !taintedNodes.isEmpty && taintedNodes.contains(pod.spec.nodeName) { keys = [change.key] }
    } else {
      timers[change.key] = nil
      inherited.remove(change.key)
    }
    if !hasStarted { inherited.formUnion(keys) }
    return keys
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    hasStarted = true
    var plan = ReconcilePlan<Step>()
    let isInherited = inherited.remove(key) != nil
    guard let pod = context.cache.get(Pod.self, key) else { return plan }
    let taints = Self.evictingTaints(context.cache.get(Node.self, name: pod.spec.nodeName))
    var timer = timers[key] ?? Timer(watchedSince: context.uptime)
    let starts = taints.map { taint in
      let elapsed = isInherited ? Self.timeUnder(taint, of: pod, at: context.now) : .zero
      let name = Self.timerKey(of: taint)
      return (name, timer.starts[name] ?? context.uptime - elapsed)
    }
    timer.starts = Dictionary(starts) { max($0, $1) }
    guard let deadline = deadline(timer, of: pod, under: taints, in: context) else {
      if timers.removeValue(forKey: key) != nil && !pod.isDeleting {
        plan.event(pod, .normal, reason: "TaintManagerEviction", message: "Cancelling deletion of Pod \(key)")
      }
      return plan
    }
    if pod.isDeleting && Self.isMarked(pod) { return plan }

    if let wakeUp = timer.wakeUp, context.uptime - wakeUp > Self.maxDelay { timer.isInterrupted = true }
    if context.uptime < deadline {
      timer.wakeUp = deadline
      plan.requeue(after: deadline - context.uptime)
    } else {
      timer.wakeUp = nil
      plan.send(.get(Node.resource, ObjectKey(name: pod.spec.nodeName)))
      plan.resume(at: Step(sentAt: context.uptime))
    }
    timers[key] = timer
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard var timer = timers[key], let pod = context.cache.get(Pod.self, key), let response = responses.first
    else { return plan }
    defer { timers[key] = timer }
    let node: Node
    switch response {
    case .success(let json): node = Node(json)
    case .failure(let status):
      timer.isInterrupted = true
      plan.retry(because: "cannot confirm the taints of node \(pod.spec.nodeName): \(status.message)")
      return plan
    }
    if timer.isInterrupted || context.uptime - step.sentAt > Self.maxDelay {
      timer.isInterrupted = false
      timer.watchedSince = context.uptime
    }
    guard let deadline = deadline(timer, of: pod, under: Self.evictingTaints(node), in: context),
      deadline <= context.uptime
    else {
      plan.requeue(after: .seconds(1))
      return plan
    }
    plan.evict(pod, because: "Taint manager: deleting due to NoExecute taint", at: context.now)
    return plan
  }

  /// Returns the uptime at which the first toleration ends, or nil if none does.
  private func deadline(_ timer: Timer, of pod: Pod, under taints: [Taint], in context: ReconcileContext)
    -> Duration?
  {
    let tolerations = NoExecuteTolerations(settings.defaultTolerations.inEffect(for: pod, in: context.cache))
    return taints.compactMap { taint -> Duration? in
      guard let toleration = tolerations.duration(under: taint) else { return nil }
      let start = timer.starts[Self.timerKey(of: taint)] ?? context.uptime
      return max(start + toleration, timer.watchedSince + min(toleration, settings.nodeMonitorGracePeriod))
    }.min()
  }

  /// A node that goes back and forth between not ready and unreachable must not restart its timers.
  private static func timerKey(of taint: Taint) -> String {
    ConditionTaints.isEvicting(taint) ? ConditionTaints.notReady : taint.key
  }

  fileprivate static func isMarked(_ pod: Pod) -> Bool {
    let condition = pod.status.condition(PodConditionType.disruptionTarget)
    return condition?.status == .true && (pod.isDeleting || condition?.reason == "DeletionByTaintManager")
  }

  private static func evictingTaints(_ node: Node?) -> [Taint] {
    node?.spec.taints.filter { $0.effect == .noExecute } ?? []
  }

  /// Returns how long the pod has been under the taint, as far as the objects tell.
  private static func timeUnder(_ taint: Taint, of pod: Pod, at now: Timestamp) -> Duration {
    let arrival = pod.status.condition(PodConditionType.scheduled)?.lastTransitionTime
    let latest = max(taint.timeAdded ?? now, arrival ?? pod.metadata.creationTimestamp ?? now)
    // The times are rounded down to seconds.
    return max(now.elapsed(since: latest) - .seconds(1), .zero)
  }
}

extension ReconcilePlan {
  mutating func evict(_ pod: Pod, because message: String, at now: Timestamp) {
    if !TaintEvictionController.isMarked(pod) {
      var marked = pod
      let condition = PodCondition.with {
        $0.type = PodConditionType.disruptionTarget
        $0.status = .true
        $0.observedGeneration = pod.metadata.generation
        $0.reason = "DeletionByTaintManager"
        $0.message = message
      }
      _ = marked.status.setCondition(condition, at: now)
      // The resource version also guards against a toleration that was added a moment ago.
      send(.updateStatus(marked), ignoring: { $0.code == 404 })
    }
    if !pod.isDeleting {
      let event = SuccessEvent(
        pod, reason: "TaintManagerEviction", message: "Marking for deletion Pod \(pod.key)")
      send(.delete(pod), onSuccess: event)
    }
  }
}
