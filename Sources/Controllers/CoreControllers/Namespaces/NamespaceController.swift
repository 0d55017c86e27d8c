internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs
internal import Timing

/// Deletes the contents of a terminating namespace, and then removes the finalizer that keeps it.
struct NamespaceController: Reconciler {
  enum Step: Sendable {
    /// The response is the namespace.
    case read
    case discovered(Namespace)
    case swept(Namespace, NamespaceSweep)
    /// The response is the namespace with its new conditions.
    case reported(NamespaceRemains)
  }

  private struct Deletion {
    let uid: String
    /// The uptime of the first pass.
    let start: Duration
    var passes = 0
  }

  private static let finalizer = "kubernetes"

  let name = "namespace-controller"
  private let delay: Duration
  private var deletions: [ObjectKey: Deletion] = [:]

  init(delay: Duration) { self.delay = delay }

  func register(_ watches: inout Watches) {
    watches.watch(Namespace.self) { old, new, _ in
      guard let namespace = new ?? old, namespace.isDeleting else { return [] }
      let isOwnReport = old?.isDeleting == true && new != nil && old?.status != new?.status
      return isOwnReport ? [] : [namespace.key]
    }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let namespace = context.cache.get(Namespace.self, key), namespace.isDeleting else {
      deletions[key] = nil
      return plan
    }
    if deletions[key]?.uid != namespace.uid {
      deletions[key] = Deletion(uid: namespace.uid, start: context.uptime + delay)
    }
    if let start = deletions[key]?.start, start > context.uptime {
      plan.requeue(after: start - context.uptime)
      return plan
    }
    // The cache may still show a namespace whose name a new one has taken.
    return .awaiting(.get(Namespace.resource, key), then: .read)
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  )
    -> ReconcilePlan<Step>
  {
    do {
      switch step {
      case .read:
        return begin(Namespace(try responses.first.body()))
      case .discovered(let namespace):
        let sweep = NamespaceSweep(
          key.name, deletedAt: namespace.metadata.deletionTimestamp ?? context.now,
          discovery: Discovery(try responses.first.body().array ?? []))
        return proceed(sweep, in: namespace, at: context.now)
      case .swept(let namespace, var sweep):
        sweep.advance(with: responses, at: context.now)
        return proceed(sweep, in: namespace, at: context.now)
      case .reported(let remains):
        return conclude(Namespace(try responses.first.body()), remains)
      }
    } catch {
      if case .discovered = step { return .retrying(after: error) }
      return error.isNotFound ? ReconcilePlan() : .retrying(after: error)
    }
  }

  private func begin(_ namespace: Namespace) -> ReconcilePlan<Step> {
    guard namespace.isDeleting, namespace.uid == deletions[namespace.key]?.uid else { return ReconcilePlan() }
    guard namespace.status.phase == "Terminating" else {
      return .awaiting(.updateStatus(namespace.with { $0.status.phase = "Terminating" }), then: .read)
    }
    guard namespace.spec.finalizers.contains(Self.finalizer) else { return ReconcilePlan() }
    return .awaiting(.discovery, then: .discovered(namespace))
  }

  private mutating func proceed(_ sweep: NamespaceSweep, in namespace: Namespace, at now: Timestamp)
    -> ReconcilePlan<Step>
  {
    let requests = sweep.requests
    guard requests.isEmpty else { return .awaiting(requests, then: .swept(namespace, sweep)) }
    guard let conditions = sweep.remains.conditions(updating: namespace.status.conditions, at: now) else {
      return conclude(namespace, sweep.remains)
    }
    return .awaiting(
      .updateStatus(namespace.with { $0.status.conditions = conditions }), then: .reported(sweep.remains))
  }

  private mutating func conclude(_ namespace: Namespace, _ remains: NamespaceRemains) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let passes = deletions[namespace.key]?.passes ?? 0
    deletions[namespace.key]?.passes += 1
    let backoff = Backoff(initial: .milliseconds(100), maximum: .milliseconds(51_200))
    let delay = backoff.delay(afterFailures: passes + 1)
    if remains.hasFailed {
      // The conditions tell users what is wrong.
      plan.requeue(after: delay)
    } else if remains.isEmpty || PlantedControllerBug.namespaceFinalizesEarly.isPlanted {
      let finalized = namespace.with { $0.spec.finalizers.removeAll { $0 == Self.finalizer } }
      plan.send(.update(finalized, subresource: "finalize"), ignoring: { $0.isNotFound })
    } else {
      // Most finalizers run within a moment, so the first passes come soon and only later ones at upstream's pace.
      plan.requeue(after: passes < 6 ? delay : .seconds(remains.seconds / 2 + 1))
    }
    return plan
  }
}
