package import ControllerRuntime
import HeapModule
import KubeObject
import KubeSchema
package import MetricTypes
import ResourceClaims

/// The scheduler, without its I/O: it watches the cluster, and binds each pod that has no node.
///
/// Invariants:
/// - The cluster state has every pod that the watch shows on a node, and every assumed pod.
/// - A pod stays assumed for as long as one of this term's bindings for it can take effect.
/// - A device stays assumed for as long as one of this term's allocations of it can take effect.
/// - Only the active scheduler has assumed pods, queued pods and requests in flight.
package struct Scheduler: Component {
  enum Role: Sendable {
    case standby
    /// It has the Lease, and waits for its caches to show what the former leader did.
    case takingOver
    case active
  }

  /// What a request in flight is for.
  enum Operation: Sendable {
    case bind(ObjectKey)
    case writeStatus(ObjectKey)
    case writeVolume(VolumePlan.Write)
    case writeClaim(ObjectKey)
    case markVictim(VictimRemoval)
    case deleteVictim(VictimRemoval)
  }

  /// A time at which a pending pod may have a request to resend or a timeout.
  struct Reminder: Comparable, Sendable {
    var time: Duration
    var pod: ObjectKey

    static func < (one: Reminder, other: Reminder) -> Bool { (one.time, one.pod) < (other.time, other.pod) }
  }

  /// Enough to keep an API server busy. More would only make decisions older by the time they are applied.
  private static let requestLimit = 256
  /// After this many attempts the host gets to deliver inputs and send requests.
  private static let attemptsPerTimer = 64

  let configuration: SchedulerConfiguration
  let stopwatch: @Sendable () -> Duration
  private let hostName: String
  var cluster = ClusterState()
  var reader = ObjectReader()
  var algorithm: SchedulingAlgorithm
  var queue = SchedulingQueue()
  var metrics: SchedulerMetrics
  var pending: [ObjectKey: PendingPod] = [:]
  var arrivals = 0
  /// The pods that wait for each claim to be bound.
  var volumeWaiters: [ObjectKey: Set<ObjectKey>] = [:]
  /// By ResourceClaim: the pods that wait for it to be reserved, its write, and when that is to be sent again.
  var claimWaiters: [ObjectKey: Set<ObjectKey>] = [:]
  var claimWrites: [ObjectKey: ClaimWrite] = [:]
  var claimResends: [ObjectKey: Duration] = [:]
  /// The UIDs of the pods that this scheduler has chosen as victims. The watch may not show it yet.
  var victims: [ObjectKey: String] = [:]
  /// The resource version of each object, by feed. It is nil until the feed has been listed.
  var versions = [[ObjectKey: String]?](repeating: nil, count: Feed.allCases.count)
  var unansweredBarriers = 0
  var unansweredClaimBarriers = 0
  private(set) var role = Role.standby
  private(set) var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .zero)

  private var operations: [RequestID: Operation] = [:]
  private var reminders = Heap<Reminder>()
  private var lastRequestID = 0
  private var outputs: [ComponentOutput] = []

  /// - Parameter seed: Decides between nodes with the same score.
  /// - Parameter hostName: Tells the Events of this scheduler from those of other masters.
  /// - Parameter stopwatch: Times the algorithm for the metrics, since `time` stands still during an input. No
  ///   decision may depend on it.
  package init(
    configuration: SchedulerConfiguration = SchedulerConfiguration(), seed: UInt64, hostName: String = "",
    stopwatch: @escaping @Sendable () -> Duration = { .zero }
  ) {
    self.stopwatch = stopwatch
    self.hostName = hostName
    self.configuration = configuration
    algorithm = SchedulingAlgorithm(profiles: configuration.profiles, seed: seed)
    metrics = SchedulerMetrics(profiles: configuration.profiles.map(\.name))
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    self.time = time
    switch input {
    case .started:
      for feed in Feed.allCases { emit(.subscribe(feed.id, feed.subscription)) }
    case .watch(let id, let update):
      if let feed = Feed(rawValue: id.rawValue) { receive(update, from: feed) }
      if role == .takingOver, unansweredBarriers == 0,
        Feed.required.allSatisfy({ versions[$0.rawValue] != nil })
      {
        activate()
      }
    case .response(let id, let response):
      if let operation = operations.removeValue(forKey: id) { finish(operation, id, response) }
    case .timer:
      runReminders()
      runQueue()
    case .becameLeader:
      // Without the former leader's last bindings a node would look emptier than it is.
      role = .takingOver
      unansweredBarriers += 1
      emit(.synchronize(Feed.pods.id))
      // Likewise, a device that it has allocated would look free.
      cluster.devices.isSynced = false
      unansweredClaimBarriers += 1
      emit(.synchronize(Feed.resourceClaims.id))
    case .lostLeadership:
      standBy()
    }
    while let reminder = reminders.min, pending[reminder.pod] == nil { reminders.removeMin() }
    defer { outputs = [] }
    return outputs
  }

  package var deadline: Duration? {
    guard operations.count < Self.requestLimit else { return nil }
    var next = queue.deadline
    if let time = reminders.min?.time { next = min(time, next ?? time) }
    if let time = claimResends.values.min() { next = min(time, next ?? time) }
    return next
  }

  package var unreadyReasons: [String] {
    Feed.required.filter { versions[$0.rawValue] == nil }.map {
      "\($0.subscription.resource.groupResource) are not synced"
    }
  }

  package func writeMetrics(into text: inout MetricText, at time: ComponentTime) {
    let gated = pending.values.count { if case .gated = $0.state { true } else { false } }
    let assumed = pending.values.count { $0.assumedNode != nil }
    metrics.write(queue: queue, gated: gated, assumed: assumed, cluster: cluster, into: &text)
  }

  // MARK: Leadership

  private mutating func activate() {
    role = .active
    emit(.log(.info, "scheduling pods: \(cluster.nodes.count) nodes, \(pending.count) pods without a node"))
    for pod in pending.values.sorted(by: { $0.arrival < $1.arrival }) {
      if case .waiting = pod.state { queue.add(pod.key, priority: pod.priority) }
    }
  }

  /// Forgets every decision. The next leader makes its own, and the watch shows what became of these.
  private mutating func standBy() {
    role = .standby
    for case .writeVolume(let write) in operations.values { cluster.storage.forget(write) }
    (operations, reminders, queue) = ([:], Heap(), SchedulingQueue())
    for key in claimWrites.keys.sorted() { endClaimWrite(key) }
    for key in victims.keys.sorted() { spare(key) }
    for key in pending.keys.sorted() {
      forgetAssumption(key)
      pending[key]?.pausedSearch = nil
      pending[key]?.status.desired = nil
      pending[key]?.status.progress = .idle
      setNomination(of: key, to: pending[key]?.status.observed.nominatedNode ?? "")
    }
  }

  // MARK: Work

  private mutating func runQueue() {
    for _ in 0..<Self.attemptsPerTimer {
      guard operations.count < Self.requestLimit, let key = queue.pop(at: time.uptime) else { return }
      // A search for devices can take long, so the host gets its turn after each.
      let isLast =
        !cluster.devices.inventory.classes.isEmpty
        && pending[key].map { cluster.devices.concerns($0.request) } == true
      attempt(key)
      if isLast { return }
    }
  }

  private mutating func runReminders() {
    for key in claimResends.filter({ $0.value <= time.uptime }).keys.sorted()
    where operations.count < Self.requestLimit {
      sendClaimWrite(key)
    }
    while operations.count < Self.requestLimit, let reminder = reminders.min, reminder.time <= time.uptime {
      reminders.removeMin()
      guard let pod = pending[reminder.pod] else { continue }
      if pod.status.progress == .resending(at: reminder.time) {
        pending[pod.key]?.status.progress = .idle
        writeStatus(pod.key)
      }
      switch pod.state {
      case .binding(let attempt) where attempt.progress == .resending(at: reminder.time):
        bind(pod.key, attempt)
      case .bindingVolumes: checkVolumes(of: pod.key)
      default: break
      }
    }
  }

  private mutating func finish(_ operation: Operation, _ id: RequestID, _ response: APIResponse) {
    let failure: APIStatus? = if case .failure(let status) = response { status } else { nil }
    switch operation {
    case .bind(let key): finishBinding(key, id, failure)
    case .writeStatus(let key): finishStatusWrite(key, id, failure)
    case .writeVolume(let write): finishVolumeWrite(write, failure)
    case .writeClaim(let key): finishClaimWrite(key, id, response)
    case .markVictim(let removal): finishMarking(removal, failure)
    case .deleteVictim(let removal): finishDeleting(removal, failure)
    }
  }

  // MARK: Outputs

  mutating func emit(_ output: ComponentOutput) { outputs.append(output) }

  @discardableResult
  mutating func send(_ request: APIRequest, for operation: Operation) -> RequestID {
    assert(role == .active, "only the active scheduler writes")
    lastRequestID += 1
    let id = RequestID(lastRequestID)
    var request = request
    request.onlyMetadata = true
    operations[id] = operation
    emit(.send(id, request))
    return id
  }

  mutating func remind(of pod: ObjectKey, at time: Duration) {
    reminders.insert(Reminder(time: time, pod: pod))
  }

  mutating func record(
    _ type: EventType, _ reason: String, action: String, _ message: String, about key: ObjectKey, uid: String,
    profile: Int, related: RecordedEvent.Subject? = nil
  ) {
    var event = RecordedEvent(
      RecordedEvent.Subject(apiVersion: "v1", kind: "Pod", key: key, uid: uid), type, reason: reason,
      message: message, source: configuration.profiles[profile].name)
    event.action = action
    event.instance = "\(event.source)-\(hostName)"
    event.related = related
    emit(.event(event))
  }
}
