package import DeviceAllocation
internal import Host
internal import KubeObject
package import Logging
package import MetricTypes
package import NIOCore
package import PluginRegistration
internal import SwiftProtobuf

/// Connects the `DeviceManager` with the node's device plugins and with its checkpoint.
///
/// Invariant: a resource has at most one session, and only that one's lists are delivered.
package actor DevicePlugins: PluginHandler {
  private struct Session {
    var number: Int
    var connection: PluginConnection
    var task: Task<Void, Never>
  }

  /// What is kept of a resource when its plugin goes.
  private struct Record {
    var registrations = 0
    var needsPreStart = true
    /// With the default buckets of Prometheus, from 5 ms to 10 s.
    let allocations = Histogram(
      boundsInNanoseconds: [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000].map { $0 * 1_000_000 })
  }

  private static let version = "v1beta1"
  private static let maxResources = 1024

  private let directory: PluginDirectory
  private let loop: any EventLoop
  private let logger: Logger
  private let deliver: @Sendable (DeviceManager.Input) -> Void
  /// By resource.
  private var sessions: [String: Session] = [:]
  private var records: [String: Record] = [:]
  private var sessionCount = 0
  private var saveError: String?

  /// Blocks while it prepares the directory, and delivers the checkpoint before it returns.
  package init(
    rootDirectory: String, on loop: any EventLoop, logger: Logger,
    deliver: @escaping @Sendable (DeviceManager.Input) -> Void
  ) {
    let directory = PluginDirectory(root: rootDirectory)
    self.directory = directory
    self.loop = loop
    self.logger = logger
    self.deliver = deliver
    var checkpoint = Self.open(directory, logger: logger)
    do { checkpoint.cpus = try directory.readCPUs() } catch {
      logger.warning("cannot read \(directory.cpuFile), so exclusive CPUs are chosen anew: \(error)")
    }
    deliver(.restored(checkpoint))
  }

  private static func open(_ directory: PluginDirectory, logger: Logger) -> DeviceCheckpoint {
    do {
      try DurableFile.createDirectory(directory.path)
    } catch {
      // On a full disk the kubelet must still start, so that it can evict pods.
      logger.warning("running without device plugins: \(error); mend that, and restart the kubelet")
      return .lost
    }
    do { try directory.removeSockets() } catch {
      logger.warning(
        "device plugins that are running may not register again: \(error); mend that, and restart them")
    }
    do {
      return try directory.readCheckpoint()
    } catch {
      logger.error(
        "cannot read \(directory.checkpointFile), so new pods get no devices until those that have some are deleted",
        metadata: ["error": "\(error)"])
      return .lost
    }
  }

  /// Takes registrations until the task is cancelled.
  package func run() async {
    let register = UnaryServer.method { (request: PluginRegisterRequest) in
      try await self.register(request)
      return PluginEmpty()
    }
    do {
      try await UnaryServer(methods: ["/v1beta1.Registration/Register": register])
        .run(at: directory.kubeletSocket, on: loop)
    } catch {
      logger.error("device plugins cannot register at \(directory.kubeletSocket): \(error)")
    }
    for session in exchange(&sessions, with: [:]).values { session.task.cancel() }
  }

  // MARK: - Registration

  package func register(_ plugin: Plugin) async throws {
    try await connect(plugin.name, at: plugin.endpoint, versions: plugin.supportedVersions)
  }

  package func deregister(_ plugin: Plugin) {
    // During an update, the new instance registers before the old one leaves.
    guard sessions[plugin.name]?.connection.endpoint == plugin.endpoint else { return }
    disconnect(plugin.name)
  }

  private func register(_ request: PluginRegisterRequest) async throws {
    do {
      // By bytes, as the kernel does: a slash and a combining mark after it are one character.
      let parts = request.endpoint.utf8.split(separator: UInt8(ascii: "/"))
      guard !parts.isEmpty, !parts.contains(where: { $0.elementsEqual("..".utf8) }) else {
        throw DeviceFailure("the endpoint must name a socket in \(directory.path)")
      }
      try await connect(
        request.resourceName, at: "\(directory.path)/\(request.endpoint)", versions: [request.version])
    } catch {
      logger.warning(
        "cannot register a device plugin",
        metadata: ["resource": "\(request.resourceName.prefix(320))", "error": "\(error)"])
      throw error
    }
  }

  private func connect(_ resource: String, at endpoint: String, versions: [String]) async throws {
    guard NameRules.isExtendedResource(resource) else {
      throw DeviceFailure("the resource name is invalid; it needs a domain, as in example.com/gpu")
    }
    guard records[resource] != nil || records.count < Self.maxResources else {
      throw DeviceFailure("\(Self.maxResources) resources have registered since the kubelet started")
    }
    records[resource, default: Record()].registrations += 1
    guard versions.contains(Self.version) else {
      throw DeviceFailure(
        "the plugin's API version is not supported by kubelet, which speaks \(Self.version)")
    }
    let connection = try await PluginConnection(endpoint: endpoint, on: loop)
    disconnect(resource)
    records[resource]?.needsPreStart = connection.options.preStartRequired
    sessionCount += 1
    let task = Task { [number = sessionCount] in await watch(resource, connection, number: number) }
    sessions[resource] = Session(number: sessionCount, connection: connection, task: task)
    logger.info("the device plugin of \(resource) has registered")
  }

  /// As upstream, a plugin whose stream has ended is not called again until it registers.
  private nonisolated func watch(_ resource: String, _ connection: PluginConnection, number: Int) async {
    let cause = await connection.watch { await receive($0, of: resource, number: number) }
    connection.close()
    await end(resource, number: number, cause: cause)
  }

  private func receive(_ list: DeviceList, of resource: String, number: Int) {
    guard let session = sessions[resource], session.number == number else { return }
    let hasPreferences = session.connection.options.getPreferredAllocationAvailable
    deliver(.listed(resource: resource, list, hasPreferences: hasPreferences))
  }

  private func end(_ resource: String, number: Int, cause: String) {
    guard sessions[resource]?.number == number else { return }
    logger.warning("the device plugin of \(resource) has gone", metadata: ["cause": "\(cause)"])
    disconnect(resource)
  }

  private func disconnect(_ resource: String) {
    guard let session = sessions.removeValue(forKey: resource) else { return }
    session.task.cancel()
    deliver(.disconnected(resource: resource))
  }

  // MARK: - Effects

  package nonisolated func submit(_ effect: DeviceManager.Effect) {
    Task {
      switch effect {
      case .call(let call): await deliver(.result(call, perform(call)))
      case .save(let checkpoint): await deliver(.saved(error: save(checkpoint)))
      }
    }
  }

  private func perform(_ call: PluginCall) async -> PluginCall.Result {
    guard let connection = sessions[call.resource]?.connection else {
      return .failed("the device plugin of \(call.resource) has gone")
    }
    let start = ContinuousClock.now
    let result = await connection.perform(call.operation)
    if case .allocate = call.operation {
      let nanoseconds = start.duration(to: .now) / .nanoseconds(1)
      records[call.resource]?.allocations.record(nanoseconds: UInt64(nanoseconds))
    }
    return result
  }

  private func save(_ checkpoint: DeviceCheckpoint) async -> String? {
    do {
      try await BlockingThread.run { [directory] in try directory.write(checkpoint) }
      saveError = nil
    } catch {
      if saveError == nil { logger.error("new pods get no devices: \(error)") }
      saveError = "\(error)"
      try? await Task.sleep(for: .seconds(1))
    }
    return saveError
  }

  /// Lets the plugins prepare the devices of a container that is about to be created.
  package func prepare(_ devices: ContainerDevices) async throws -> ContainerEdits {
    if let problem = devices.problem { throw DeviceFailure(problem) }
    var responses: [PluginContainerResponse] = []
    for assignment in devices.assignments.sorted(by: { $0.resource < $1.resource }) {
      let resource = assignment.resource
      if records[resource]?.needsPreStart != false {
        guard let connection = sessions[resource]?.connection else {
          throw DeviceFailure("waiting for the device plugin of \(resource) to register")
        }
        try await connection.preStart(assignment.devices.keys.sorted())
      }
      responses.append(try PluginContainerResponse(serializedBytes: assignment.response))
    }
    return ContainerEdits(responses, claims: devices.claims)
  }

  package func writeMetrics(into text: inout MetricText) {
    let series = records.sorted { $0.key < $1.key }.map { ("resource_name=\"\($0.key)\"", $0.value) }
    let registrations = "kubelet_device_plugin_registration_total"
    text.family(registrations, .counter, "Registrations of device plugins.")
    for (labels, record) in series { text.sample(registrations, labels, Double(record.registrations)) }
    let durations = "kubelet_device_plugin_alloc_duration_seconds"
    text.family(durations, .histogram, "How long device plugins took to answer Allocate.")
    for (labels, record) in series { record.allocations.write(durations, labels: labels, into: &text) }
  }
}
