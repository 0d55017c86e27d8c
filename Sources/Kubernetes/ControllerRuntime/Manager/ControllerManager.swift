internal import Bytes
internal import KubeObject
internal import KubeSchema
package import MetricTypes
internal import PlantedBugs

/// Runs reconcilers over one shared cache: queues their keys, sends their plans and retries what failed.
///
/// Watch updates only queue keys. Reconcilers run at the timer, in turns, so a burst of changes costs one
/// reconciliation for each key.
package struct ControllerManager: Component {
  /// After this much work the host gets to deliver its inputs.
  private static let keysPerTimer = 256
  private static let listedObjectsPerTimer: UInt64 = 20_000

  var controllers: [Controller]
  var shared = SharedCache()
  var attempts: [RequestID: (controller: Int, attempt: RequestAttempt)] = [:]
  var lastRequestID = 0
  var random: SplitMix64
  var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .zero)
  var outputs: [ComponentOutput] = []
  package private(set) var deadline: Duration?
  private let warmsStandby: Bool
  /// The cache has changed since the expectations were checked.
  private var hasNews = false
  /// The controller whose turn is next.
  private var turn = 0

  /// The seed chooses generated names. Without `warmsStandby` nothing is cached until leadership begins.
  package init(reconcilers: [any Reconciler], seed: UInt64, warmsStandby: Bool = true) {
    controllers = reconcilers.map(Controller.init)
    random = SplitMix64(seed: seed)
    self.warmsStandby = warmsStandby
  }

  /// Replaces the reconcilers of a manager that caches nothing, which is one on standby without `warmsStandby`.
  mutating func replaceReconcilers(with reconcilers: [any Reconciler]) {
    precondition(!shared.isOpen, "the cache belongs to the reconcilers")
    (controllers, turn) = (reconcilers.map(Controller.init), 0)
  }

  package var cache: Cache { shared.cache }

  var context: ReconcileContext { ReconcileContext(cache: shared.cache, now: time.now, uptime: time.uptime) }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    self.time = time
    switch input {
    case .started: if warmsStandby { shared.open(for: controllers.map(\.watches)) }
    case .watch(let id, let update): receive(update, from: id)
    case .response(let id, let response): receive(response, to: id)
    case .timer: work()
    case .becameLeader: lead()
    case .lostLeadership: standBy()
    }
    updateDeadline()
    defer { outputs = [] }
    return shared.takeOutputs() + outputs
  }

  private mutating func updateDeadline() {
    var earliest: Duration?
    for index in controllers.indices {
      guard let next = controllers[index].deadline(hasNews: hasNews, now: time.uptime) else { continue }
      earliest = min(next, earliest ?? next)
      if next <= time.uptime { break }
    }
    deadline = earliest
  }

  /// A resource that the server does not have holds up its controllers, but not the process.
  package var unreadyReasons: [String] {
    shared.feeds.values.filter { !$0.isDynamic && !$0.isSynced && !$0.isNotServed }
      .map { "\($0.resource.groupResource) are not synced" }.sorted()
  }

  package func writeMetrics(into text: inout MetricText, at time: ComponentTime) {
    text.family("running_managed_controllers", .gauge, "Whether the controller is at work in this process.")
    for controller in controllers {
      let labels = "manager=\"kube-controller-manager\",name=\"\(MetricText.escaped(controller.name))\""
      text.sample("running_managed_controllers", labels, controller.isRunning ? 1 : 0)
    }
    QueueMetrics.write(controllers, into: &text, at: time.uptime)
  }

  // MARK: Leadership

  /// The former leader's last writes may still be on their way to this cache, so each controller waits for a
  /// barrier on each of its resources.
  private mutating func lead() {
    if !shared.isOpen { shared.open(for: controllers.map(\.watches)) }
    for index in controllers.indices {
      controllers[index].reset()
      let feeds = controllers[index].watches.subscriptions.compactMap { shared.feedID(of: $0.resource) }
      controllers[index].phase = .starting(
        PlantedControllerBug.leadsWithStaleCache.isPlanted
          ? feeds.map { Expectation(feed: $0, condition: .barrier(0)) } : feeds.map { shared.barrier(of: $0) }
      )
    }
    attempts = [:]
    hasNews = true
  }

  private mutating func standBy() {
    for index in controllers.indices { controllers[index].reset() }
    attempts = [:]
    if warmsStandby { shared.dropSubscribers() } else { shared.close() }
  }

  private mutating func startIfCaughtUp(_ index: Int) {
    guard case .starting(let barriers) = controllers[index].phase, barriers.allSatisfy(shared.isMet) else {
      return
    }
    controllers[index].phase = .running
    let (context, watches) = (context, controllers[index].watches)
    for resource in watches.subscriptions.map(\.resource) {
      guard let store = context.cache.stores[resource] else { continue }
      controllers[index].replay(store, of: resource, isSubscriber: false, in: context)
    }
    for key in watches.startKeys { controllers[index].queue.add(key, at: time.uptime) }
    outputs.append(.log(.debug, "\(controllers[index].name): started"))
  }

  // MARK: Watches

  private mutating func receive(_ update: WatchUpdate, from id: SubscriptionID) {
    guard let feed = shared.feeds[id] else { return }
    let changes = shared.apply(update, to: id, at: time.uptime)
    hasNews = true
    let readers = feed.readers.filter { controllers[$0].isRunning }
    guard !readers.isEmpty || !feed.subscribers.isEmpty else { return }
    let context = context
    for change in changes {
      let change = CacheChange(resource: feed.resource, key: change.key, old: change.old, new: change.new)
      for index in readers {
        controllers[index].notify(
          change, isReader: true, isSubscriber: feed.subscribers.contains(index), in: context)
      }
      for index in feed.subscribers where !readers.contains(index) {
        controllers[index].notify(change, isReader: false, isSubscriber: true, in: context)
      }
    }
    if case .replace = update, !feed.isSynced {
      for index in feed.subscribers { controllers[index].didSync(feed.resource, in: context) }
    }
  }

  // MARK: The timer

  private mutating func work() {
    for index in controllers.indices {
      if hasNews {
        startIfCaughtUp(index)
        resumeSynchronizedTasks(index)
      }
      if hasNews || controllers[index].heldDeadline.map({ $0 <= time.uptime }) == true { releaseKeys(index) }
      controllers[index].queue.fireTimers(at: time.uptime)
      controllers[index].grantTurns(at: time.uptime)
    }
    hasNews = false
    let listedBefore = shared.cache.listedObjects.current
    var (keys, idle) = (0, 0)
    while idle < controllers.count, keys < Self.keysPerTimer,
      shared.cache.listedObjects.current - listedBefore < Self.listedObjectsPerTimer
    {
      if controllers[turn].canStartTask {
        startTask(turn)
        (keys, idle) = (keys + 1, 0)
      } else {
        idle += 1
      }
      turn = (turn + 1) % controllers.count
    }
  }
}
