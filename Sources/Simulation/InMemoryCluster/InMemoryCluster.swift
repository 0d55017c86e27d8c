internal import Bytes
internal import Catalog
package import ControllerRuntime
internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import LeaseFencing

/// A whole cluster in one thread: the real registry over a store in memory, a virtual clock, and any components.
/// The same seed and the same calls give the same history.
///
///     let cluster = try InMemoryCluster(controllers: [DeploymentController(), ReplicaSetController()])
///     cluster.kubelet = FakeKubelet()
///     try cluster.apply(yaml)
///     try cluster.settle()
///     #expect(cluster.list(Pod.self).count == 3)
///
/// Nothing runs between calls of `settle` and `advance`. Both throw if a component sent a request that the bootstrap
/// RBAC policy does not allow it.
package final class InMemoryCluster {
  /// 2030-01-01T00:00:00Z, a Tuesday.
  package static let epoch = Timestamp(seconds: 1_893_456_000)
  /// More actions than this at one instant, or in one `settle`, mean that the components never come to rest.
  private static let maxSteps = 200_000

  /// The write requests of components, successful or not, except those of Leases.
  package private(set) var writes: [RequestRecord] = []
  /// The events that components recorded. They are not stored as objects.
  package private(set) var events: [RecordedEvent] = []
  /// What components logged above the debug level.
  package private(set) var logs: [String] = []
  /// Is called after each request that reaches the API server. It may read the cluster and schedule actions.
  package var onRequest: ((RequestRecord) -> Void)?
  /// May return an error for a component's request, which then has no effect.
  package var intercept: ((APIRequest) -> APIStatus?)?
  /// Whether `apply` gives a new namespace the service account `default`, which pods need.
  package let createsDefaultAccounts: Bool

  /// Runs pods if set, including those that exist already.
  package var kubelet: FakeKubelet? {
    didSet { for pod in list(Pod.self) { scheduleKubelet(for: pod.key) } }
  }

  let server: MemoryAPIServer
  let timeline = Timeline()
  /// The end of the last outage of the control plane.
  private(set) var availableFrom = Duration.zero
  private var random: SplitMix64
  private var processes: [HostedProcess] = []
  /// By storage prefix.
  private var streams: [String: [WatchStream]] = [:]
  private var failure: ClusterFailure?
  private var lastActivity = Duration.zero

  /// Creates a cluster with the system namespaces and nothing that runs.
  package init(seed: UInt64 = 1, createsDefaultAccounts: Bool = true) throws {
    random = SplitMix64(seed: seed)
    server = MemoryAPIServer(Surroundings(now: Self.epoch, random: random.split()))
    self.createsDefaultAccounts = createsDefaultAccounts
    for name in ["default", "kube-node-lease", "kube-public", "kube-system"] {
      try apply(object: ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]])
    }
  }

  // MARK: Processes

  /// Starts a process. `makeComponent` is called again at each restart.
  @discardableResult
  package func start(
    _ name: String, as identity: Identity, leads: Bool = true, _ makeComponent: @escaping () -> any Component
  ) -> HostedProcess {
    precondition(process(name) == nil && !name.isEmpty, "each process needs a name of its own")
    let process = HostedProcess(
      name, as: identity, in: self, random: random.split(), makeComponent: makeComponent)
    processes.append(process)
    process.restart(leads: leads)
    return process
  }

  package func process(_ name: String) -> HostedProcess? { processes.first { $0.name == name } }

  /// Makes the API server unreachable for all processes. The cluster's own user can still read and write.
  package func stopControlPlane(for period: Duration) {
    availableFrom = max(availableFrom, uptime + period)
    for process in processes { process.disconnect(until: availableFrom) }
  }

  package var isControlPlaneUp: Bool { uptime >= availableFrom }

  // MARK: Time

  /// The time since the cluster was created.
  package var uptime: Duration { timeline.now }

  package var now: Timestamp {
    let (seconds, attoseconds) = uptime.components
    return Timestamp(seconds: Self.epoch.seconds + seconds, nanoseconds: Int(attoseconds / 1_000_000_000))
  }

  package func schedule(after delay: Duration, _ action: @escaping () -> Void) {
    timeline.schedule(at: uptime + delay, action)
  }

  /// Runs until no request but for Leases has been sent for the quiet period. The clock stops at the last thing
  /// that happened, so it does not move unless a timer, such as that of a retry, is due within that period.
  package func settle(quietPeriod: Duration = .milliseconds(200)) throws(ClusterFailure) {
    lastActivity = uptime
    var steps = 0
    while failure == nil, timeline.step(until: lastActivity + quietPeriod) {
      steps += 1
      if steps > Self.maxSteps { failForNoRest() }
    }
    if let failure { throw failure }
  }

  /// Runs all that is due within the period, and moves the clock to its end.
  package func advance(by period: Duration) throws(ClusterFailure) {
    let end = uptime + period
    var instant = (time: uptime, steps: 0)
    while failure == nil, timeline.step(until: end) {
      instant = (uptime, uptime == instant.time ? instant.steps + 1 : 0)
      if instant.steps > Self.maxSteps { failForNoRest() }
    }
    if let failure { throw failure }
    timeline.skip(to: end)
  }

  /// Stops the cluster: `settle` and `advance` throw from now on.
  package func fail(_ message: String) { failure = failure ?? ClusterFailure(description: message) }

  private func failForNoRest() {
    let last = writes.suffix(8).map { "\n  \($0) \($0.failure?.message ?? "")" }.joined()
    fail("the components never come to rest. Their last writes:\(last)")
  }

  // MARK: Records

  /// Returns the writes since the last call, as in `update deployments/status default/web`.
  @discardableResult
  package func takeWrites() -> [String] { exchange(&writes, with: []).map(\.description) }

  @discardableResult
  package func takeEvents() -> [RecordedEvent] { exchange(&events, with: []) }

  func record(_ event: RecordedEvent) { events.append(event) }

  func log(_ level: LogLevel, _ message: String) {
    if level != .debug { logs.append(message) }
  }

  // MARK: Requests and watches

  func open(_ stream: WatchStream) { streams[stream.served.storagePrefix, default: []].append(stream) }

  func close(_ stream: WatchStream) {
    stream.close()
    streams[stream.served.storagePrefix]?.removeAll { $0 === stream }
  }

  func execute(
    _ request: APIRequest, from sender: RequestRecord.Sender, as identity: Identity,
    fence: LeaseFence? = nil, isResponseLost: Bool = false
  ) -> APIResponse {
    let isFromComponent = !sender.process.isEmpty
    let user = identity.user(serviceAccount: sender.serviceAccount)
    server.surroundings.now = now
    let response = APIResponse { () throws(APIStatus) in
      if isFromComponent, let denial = server.denial(of: request, to: user) {
        fail("\(sender.process) was denied `\(request)`: \(denial.message)")
        throw denial
      }
      if isFromComponent, let error = intercept?(request) { throw error }
      return try server.respond(to: request, from: user, in: fence)
    }
    let record = RequestRecord(
      uptime: uptime, sender: sender, request: request, response: response, isResponseLost: isResponseLost,
      changes: server.takeChanges().map(publish))
    if request.resource.resource != "leases" {
      lastActivity = uptime
      if isFromComponent, request.isWrite { writes.append(record) }
    }
    onRequest?(record)
    return response
  }

  private func publish(_ change: MemoryStore.Change) -> ObjectWrite {
    for stream in streams[change.served.storagePrefix] ?? [] { stream.publish(change) }
    if change.served.name == Pod.resource, let pod = change.new?.json {
      scheduleKubelet(for: ObjectKey(namespace: pod.namespace, name: pod.name))
    }
    return ObjectWrite(resource: change.served.name, old: change.old?.json, new: change.new?.json)
  }

  private func scheduleKubelet(for key: ObjectKey) {
    guard kubelet != nil else { return }
    schedule(after: .zero) { [unowned self] in
      guard let kubelet, let pod = get(Pod.self, key) else { return }
      do {
        try kubelet.sync(pod, in: self)
      } catch {
        fail("the fake kubelet failed to run pod \(key): \(error)")
      }
    }
  }
}
