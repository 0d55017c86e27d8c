internal import KubeObject
internal import KubeSchema
internal import MetricTypes

/// A reconciler with its queue and its work in progress.
///
/// Invariant: the keys that are taken from `queue` are those of `tasks` and `held`, each in one of them.
struct Controller: Sendable {
  enum Phase: Sendable {
    case standby
    /// Leading, but the caches have not caught up yet.
    case starting([Expectation])
    case running
  }

  /// One reconciliation of a key, over all the plans that `resume` adds.
  struct Task: Sendable {
    let startedAt: Duration
    var execution: PlanExecution?
    var expectations: [Expectation] = []
    /// Of `ReconcilePlan.synchronize`, for when the requests are answered.
    var resourcesToSynchronize: [GroupVersionResource] = []
    var requeueAt: Duration?
    var retry: (reason: String, isRoutine: Bool)?
    var waitsForTurn = false
    var listedObjects = 0
    var requestCount = 0
  }

  /// A key whose plan is finished, and that may not be reconciled again yet.
  struct HeldKey: Sendable {
    let key: ObjectKey
    var expectations: [Expectation]
    /// The end of the pause after an expensive reconciliation.
    let notBefore: Duration
    /// When the expectations are replaced by barriers. Nil once they are.
    var timeoutAt: Duration?
  }

  /// With so many keys held, the cache lags so much that more writes would only add to it.
  static let maxHeldKeys = 1024

  let initial: any Reconciler
  let watches: Watches
  let name: String
  let serviceAccount: String?
  var reconciler: any Reconciler
  var phase = Phase.standby
  var queue = KeyQueue()
  var turns = BulkTurns()
  var tasks: [ObjectKey: Task] = [:]
  /// Tasks that wait for barriers before they resume.
  var synchronizing: [(key: ObjectKey, barriers: [Expectation])] = []
  var held: [HeldKey] = []
  /// The earliest time at which something in `held` changes by itself.
  var heldDeadline: Duration?
  var unsent = FairQueue<String, RequestAttempt>()
  var taskSlots = NamespaceSlots(limit: 32)
  var requestSlots = NamespaceSlots(limit: 64)
  let queueDuration = Histogram(boundsInNanoseconds: QueueMetrics.bounds)
  let workDuration = Histogram(boundsInNanoseconds: QueueMetrics.bounds)

  init(_ reconciler: any Reconciler) {
    initial = reconciler
    self.reconciler = reconciler
    watches = Watches(of: reconciler)
    name = reconciler.name
    serviceAccount = reconciler.serviceAccount.isEmpty ? nil : reconciler.serviceAccount
  }

  var isRunning: Bool { if case .running = phase { true } else { false } }
  var canStartTask: Bool { queue.hasReadyKey(for: taskSlots) && held.count < Self.maxHeldKeys }

  /// Whether a change of the cache may let something go on.
  var waitsForCache: Bool {
    if case .starting = phase { true } else { !held.isEmpty || !synchronizing.isEmpty }
  }

  /// When it has something to do. `hasNews` says that the cache has changed. It is `mutating` only because
  /// the compiler would otherwise copy the controller for each call.
  mutating func deadline(hasNews: Bool, now: Duration) -> Duration? {
    if canStartTask || (hasNews && waitsForCache) { return now }
    var earliest = heldDeadline
    if let timer = queue.nextTimer { earliest = min(timer, earliest ?? timer) }
    if let timer = turns.deadline { earliest = min(timer, earliest ?? timer) }
    return earliest
  }

  /// Queues the keys whose turn has come.
  mutating func grantTurns(at now: Duration) {
    while let key = turns.grant(at: now) { queue.add(key, at: now) }
  }

  /// Forgets all work and all that the reconciler has learned.
  mutating func reset() {
    reconciler = initial
    phase = .standby
    queue.clear()
    (tasks, synchronizing, held, heldDeadline) = ([:], [], [], nil)
    (unsent, turns) = (FairQueue(), BulkTurns())
    taskSlots.releaseAll()
    requestSlots.releaseAll()
  }

  /// Returns the next key, which then has a slot of `taskSlots`.
  mutating func takeKey() -> (key: ObjectKey, addedAt: Duration)? {
    guard let next = queue.take(for: taskSlots) else { return nil }
    taskSlots.acquire(for: next.key.namespace)
    return next
  }

  /// Returns the next request, which then has a slot of `requestSlots`.
  mutating func takeRequest() -> RequestAttempt? {
    guard !requestSlots.isExhausted, let next = unsent.popFirst(where: requestSlots.admits) else {
      return nil
    }
    requestSlots.acquire(for: next.key.namespace)
    return next
  }

  /// Queues the keys of a change. `isSubscriber` means that the reconciler subscribed to it at run time.
  mutating func notify(
    _ change: CacheChange, isReader: Bool, isSubscriber: Bool, in context: ReconcileContext
  ) {
    if isReader {
      for trigger in watches.triggers where trigger.resource == change.resource {
        for key in trigger.keys(change, context.cache) { queue.add(key, at: context.uptime) }
      }
    }
    if isSubscriber || (isReader && watches.observed.contains(change.resource)) {
      for key in reconciler.observe(change, in: context) { queue.add(key, at: context.uptime) }
    }
  }

  /// Reports each object of the store as added, or as deleted.
  mutating func replay(
    _ store: IndexedStore, of resource: GroupVersionResource, asDeleted: Bool = false, isSubscriber: Bool,
    in context: ReconcileContext
  ) {
    guard
      isSubscriber || watches.observed.contains(resource)
        || watches.triggers.contains(where: { $0.resource == resource })
    else { return }
    for slot in store.ordered {
      let object = store.object(at: slot)
      let change = CacheChange(
        resource: resource, key: store.key(at: slot), old: asDeleted ? object : nil,
        new: asDeleted ? nil : object)
      notify(change, isReader: !isSubscriber, isSubscriber: isSubscriber, in: context)
    }
  }

  mutating func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) {
    for key in reconciler.didSync(resource, in: context) { queue.add(key, at: context.uptime) }
  }
}
