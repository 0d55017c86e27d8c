import HTTP
import Histogram
import Host
package import KubeClient
import KubeObject
import KubeSchema
import NIOCore
import NIOPosix
import Synchronization

/// Clients of an API server that do one thing as often as they can.
package struct APILoad: Sendable {
  package enum Workload: String, CaseIterable, Sendable {
    case create, lease, get, fill, list, watch, post, status, apply, start
    case watchList = "watch-list"
  }

  package struct Report: Codable, Sendable {
    var workload: String
    var clients: Int
    var seconds: Double
    var operations: Int
    var operationsPerSecond: Double
    var errors: Int
    /// Microseconds.
    var p50: Double
    var p99: Double
    var max: Double
    /// What the load itself took of the processors, for each operation.
    var clientProcessorMicrosecondsPerOperation: Double

    package var text: String {
      """
      \(workload): \(Int(operationsPerSecond)) operations/s (\(operations) in \(Int(seconds)) s, \
      \(errors) errors)
      p50 \(Int(p50)) µs · p99 \(Int(p99)) µs · max \(Int(max)) µs
      client CPU: \(Int(clientProcessorMicrosecondsPerOperation)) µs per operation
      """
    }
  }

  private struct Measurements {
    /// Nanoseconds.
    var histogram = Histogram<UInt32>(
      lowestDiscernibleValue: 1_000, highestTrackableValue: 120_000_000_000,
      numberOfSignificantValueDigits: .three)
    var errors = 0
    var lastError = ""
  }

  /// What all clients measured.
  private final class SharedMeasurements: Sendable {
    private let state = Mutex(Measurements())

    var result: Measurements { state.withLock { $0 } }

    func record(_ nanoseconds: UInt64) {
      state.withLock { _ = $0.histogram.record(min(max(nanoseconds, 1_000), 100_000_000_000)) }
    }

    func failed(_ message: String) {
      state.withLock { state in
        state.errors += 1
        state.lastError = message
      }
    }
  }

  private static let namespace = "/api/v1/namespaces/bench"
  private static let pods = namespace + "/pods"
  private static let leases = "/apis/coordination.k8s.io/v1/namespaces/bench/leases"
  private static let deployments = "/apis/apps/v1/namespaces/bench/deployments"

  private let executor = LoopTaskExecutor(MultiThreadedEventLoopGroup.singleton.next())
  private let config: KubeConfig
  private let workload: Workload
  private let connections: Int
  private let clients: Int
  private let watchers: Int
  private let objects: Int
  /// Of all clients; 0: as many as can be.
  private let rate: Double
  private let seconds: Double
  /// What the workload `post` creates.
  package var template: ObjectTemplate?
  package var encoding = LoadEncoding.json
  /// Whether responses may be compressed.
  package var takesGzip = false

  package init(
    _ config: KubeConfig, workload: Workload, connections: Int, clients: Int, watchers: Int,
    objects: Int, rate: Double, seconds: Double
  ) {
    self.config = config
    self.workload = workload
    self.connections = min(connections, max(clients, workload == .watch ? watchers : 1))
    self.clients = clients
    self.watchers = watchers
    self.objects = objects
    self.rate = rate
    self.seconds = seconds
  }

  /// On one thread with its connections, as `tern bench` by default: it shares the cores with what it measures.
  package func measure() async throws -> Report {
    try await withTaskExecutorPreference(executor) { try await measureOnLoop() }
  }

  private func measureOnLoop() async throws -> Report {
    let pool = try (0..<connections).map { _ in
      var client = try KubeClient(config, group: executor.loop)
      if takesGzip { client.headers["accept-encoding"] = "gzip" }
      return client
    }
    // Connecting is no part of what is measured.
    for client in pool { _ = try await client.raw("GET", "/version") }
    try await ignoringConflict {
      _ = try await pool[0].raw("POST", "/api/v1/namespaces", body: LoadObjects.named("bench"))
    }
    // Pods need it, and the server may run without the controller that makes it.
    try await ignoringConflict {
      _ = try await pool[0].raw(
        "POST", Self.namespace + "/serviceaccounts", body: LoadObjects.named("default"))
    }
    if workload == .list || workload == .watchList { try await makePods(pool, SharedMeasurements()) }
    if workload == .get { try await put(pool[0], "get", "0") }
    let measurements = SharedMeasurements()
    let run = String(UInt32.random(in: 0 ... .max), radix: 36)
    var watchTasks: [Task<Void, Never>] = []
    if workload == .watch { watchTasks = try await startWatches(pool, measurements) }
    let began = ContinuousClock.now
    let used = Clocks.cpuSeconds()
    if workload == .fill {
      try await makePods(pool, measurements)
    } else {
      let end = began + .nanoseconds(Int64(seconds * 1e9))
      await withTaskGroup { tasks in
        for index in 0..<clients {
          let client = pool[index % pool.count]
          tasks.addTask(executorPreference: executor) {
            await work(client, index, "\(run)-\(index)", until: end, measurements)
          }
        }
      }
    }
    // The requests that were under way at the end count, and so does the wait for them.
    let seconds = max((ContinuousClock.now - began) / .seconds(1), workload == .fill ? 0 : seconds)
    if workload == .watch { try await awaitLastEvents(measurements) }
    for task in watchTasks { task.cancel() }
    let result = measurements.result
    guard result.histogram.totalCount > 0 else {
      throw CommandFailure(
        "no operation succeeded" + (result.lastError.isEmpty ? "" : "; last error: \(result.lastError)"))
    }
    return Report(
      workload: workload.rawValue, clients: clients, seconds: seconds,
      operations: Int(result.histogram.totalCount),
      operationsPerSecond: Double(result.histogram.totalCount) / seconds, errors: result.errors,
      p50: Double(result.histogram.valueAtPercentile(50)) / 1000,
      p99: Double(result.histogram.valueAtPercentile(99)) / 1000, max: Double(result.histogram.max) / 1000,
      clientProcessorMicrosecondsPerOperation: (Clocks.cpuSeconds() - used) * 1e6
        / Double(result.histogram.totalCount))
  }

  private func ignoringConflict(_ body: () async throws -> Void) async throws {
    do {
      try await body()
    } catch let error as APIStatus where error.reason == "AlreadyExists" {
      return
    }
  }

  // MARK: One client

  private func work(
    _ client: KubeClient, _ number: Int, _ name: String, until end: ContinuousClock.Instant,
    _ measurements: SharedMeasurements
  ) async {
    var count = 0
    var version = ""
    let start = ContinuousClock.now
    while true {
      if rate > 0 {
        let turn = Double(count * clients + number) / rate
        try? await Task.sleep(until: start + .seconds(turn), clock: .continuous)
      }
      // A short run on a busy machine may be over before it has begun, so the first request is always sent.
      guard ContinuousClock.now < end || (number == 0 && count == 0) else { return }
      let began = ContinuousClock.now
      do throws(APIStatus) {
        try await act(client, name, count, &version)
        if workload != .watch { Self.note(began, measurements) }
      } catch {
        measurements.failed(error.message)
        version = ""
      }
      count += 1
    }
  }

  private func act(_ client: KubeClient, _ name: String, _ count: Int, _ version: inout String)
    async throws(APIStatus)
  {
    switch workload {
    case .create:
      let body = LoadObjects.named("\(name)-\(count)")
      try await send(client, "POST", Self.namespace + "/configmaps", body, as: .core("ConfigMap"))
    case .post:
      guard let template else { preconditionFailure("the command requires a template") }
      _ = try await client.raw("POST", template.path, body: template.body(named: "\(name)-\(count)"))
    case .get: _ = try await client.raw("GET", Self.namespace + "/configmaps/get", accept: encoding.accept)
    case .fill: break
    case .list: try await PodLists.list(Self.pods, client, encoding)
    case .watchList: try await PodLists.watchList(Self.pods, client, encoding)
    case .watch: try await put(client, name, "\(Self.microseconds)")
    case .lease:
      let isNew = version.isEmpty
      let response = try await send(
        client, isNew ? "POST" : "PUT", isNew ? Self.leases : Self.leases + "/" + name,
        LoadObjects.lease(name, version, count), as: .lease)
      version = encoding.resourceVersion(in: response.body)
    case .status:
      if count == 0 { try await createPod(client, "pod-" + name, count) }
      try await patchStatus(client, "pod-" + name, count)
    case .apply:
      _ = try await client.raw(
        "PATCH", Self.deployments + "/bench-" + name, query: [("fieldManager", "bench")],
        body: LoadObjects.deployment("bench-" + name, count), contentType: PatchType.apply.rawValue,
        accept: encoding.accept)
    case .start: try await startPod(client, "pod-\(name)-\(count)", count)
    }
  }

  @discardableResult
  private func send(
    _ client: KubeClient, _ method: String, _ path: String, _ json: [UInt8], as kind: GroupVersionKind
  ) async throws(APIStatus) -> RawResponse {
    try await client.raw(
      method, path, body: encoding.body(json, as: kind), contentType: encoding.contentType,
      accept: encoding.accept)
  }

  private func createPod(_ client: KubeClient, _ name: String, _ number: Int) async throws(APIStatus) {
    try await send(client, "POST", Self.pods, LoadObjects.pod(name, number), as: .core("Pod"))
  }

  private func patchStatus(_ client: KubeClient, _ pod: String, _ count: Int) async throws(APIStatus) {
    _ = try await client.raw(
      "PATCH", "\(Self.pods)/\(pod)/status", body: LoadObjects.statusPatch(count),
      contentType: PatchType.strategicMerge.rawValue, accept: encoding.accept)
  }

  /// The writes of a controller, a scheduler and a kubelet for one pod.
  private func startPod(_ client: KubeClient, _ pod: String, _ count: Int) async throws(APIStatus) {
    try await createPod(client, pod, count)
    try await send(
      client, "POST", "\(Self.pods)/\(pod)/binding", LoadObjects.binding(pod), as: .core("Binding"))
    try await send(client, "POST", Self.namespace + "/events", LoadObjects.event(pod), as: .core("Event"))
    try await patchStatus(client, pod, 0)
  }

  private func put(_ client: KubeClient, _ name: String, _ value: String) async throws(APIStatus) {
    let body = Array(#"{"metadata":{"name":"\#(name)"},"data":{"at":"\#(value)"}}"#.utf8)
    do throws(APIStatus) {
      _ = try await client.raw("PUT", Self.namespace + "/configmaps/" + name, body: body)
    } catch  where error.code == 404 {
      _ = try await client.raw("POST", Self.namespace + "/configmaps", body: body)
    }
  }

  private static func note(_ began: ContinuousClock.Instant, _ measurements: SharedMeasurements) {
    let parts = (ContinuousClock.now - began).components
    let nanoseconds = UInt64(parts.seconds) * 1_000_000_000 + UInt64(parts.attoseconds / 1_000_000_000)
    measurements.record(nanoseconds)
  }

  // MARK: Watching

  /// Returns when all watches are established.
  private func startWatches(_ pool: [KubeClient], _ measurements: SharedMeasurements) async throws -> [Task<
    Void, Never
  >] {
    let path = Self.namespace + "/configmaps"
    let start = try await pool[0].raw("GET", path, query: [("limit", "1")]).json().resourceVersion
    var tasks: [Task<Void, Never>] = []
    let events = SharedEvents(watchers: watchers, measurements)
    for index in 0..<watchers {
      let watch = try await pool[index % pool.count].stream(
        path, query: [("watch", "true"), ("resourceVersion", start)], accept: "application/json")
      tasks.append(
        Task(executorPreference: executor) {
          try? await watch.forEach { events.add($0, of: index) }
          if !Task.isCancelled { measurements.failed("a watch ended before the load did") }
        })
    }
    return tasks
  }

  /// Counts events for half a second more; a longer backlog would inflate the rate. Only a run that has not yet
  /// measured the delivery of one write waits longer.
  private func awaitLastEvents(_ measurements: SharedMeasurements) async throws {
    let deadline = ContinuousClock.now + .seconds(30)
    repeat {
      try await Task.sleep(for: .milliseconds(500))
      let result = measurements.result
      if result.histogram.totalCount >= watchers || result.errors > 0 { return }
    } while ContinuousClock.now < deadline
  }

  private final class SharedEvents: Sendable {
    private let log: Mutex<EventLog>
    private let measurements: SharedMeasurements

    init(watchers: Int, _ measurements: SharedMeasurements) {
      log = Mutex(EventLog(watchers: watchers))
      self.measurements = measurements
    }

    func add(_ bytes: ByteBuffer, of watcher: Int) {
      let now = APILoad.microseconds
      log.withLock { log in
        log.add(bytes, of: watcher) { line in
          switch line {
          case .write(let sent): measurements.record(UInt64(max(now - sent, 1)) * 1000)
          case .foreign: break
          case .different: measurements.failed("two watchers received different events")
          }
        }
      }
    }
  }

  private static var microseconds: Int64 { Int64(Clocks.monotonicNanoseconds() / 1000) }

  // MARK: Objects

  private func makePods(_ pool: [KubeClient], _ measurements: SharedMeasurements) async throws {
    let total = objects
    let workers = min(clients, total)
    try await withThrowingTaskGroup { tasks in
      for index in 0..<workers {
        let client = pool[index % pool.count]
        tasks.addTask {
          for number in stride(from: index, to: total, by: workers) {
            try await ignoringConflict {
              let began = ContinuousClock.now
              try await createPod(client, "pod-\(number)", number)
              Self.note(began, measurements)
            }
          }
        }
      }
      try await tasks.waitForAll()
    }
  }
}
