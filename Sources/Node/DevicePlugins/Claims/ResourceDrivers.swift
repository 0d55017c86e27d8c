package import ControllerRuntime
package import DeviceAllocation
internal import HTTP2
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeTypes
package import Logging
package import NIOCore
package import PluginRegistration
internal import Timing

/// Connects the `ClaimManager` with the node's DRA drivers, the API and its checkpoint. It also deletes the
/// ResourceSlices of a driver that has gone, so that no more pods are scheduled for its devices.
package actor ResourceDrivers: PluginHandler {
  private static let probePeriod = Duration.seconds(5)
  /// Together they make upstream's 30 s, within which a driver can restart and keep its slices.
  private static let failedProbesBeforeWipe = 6
  private static let wipeBackoff = Backoff(initial: .seconds(1), maximum: .seconds(300))
  private static let maxCheckpointBytes = 64 << 20

  private let checkpointFile: String
  private let nodeName: String
  private let loop: any EventLoop
  private let logger: Logger
  private let send: @Sendable (APIRequest) async -> APIResponse
  private let deliver: @Sendable (ClaimManager.Input) -> Void
  /// By driver, the newest last. A driver has two instances during a rolling update.
  private var instances: [String: [DriverConnection]] = [:]
  private var monitors: [String: Task<Void, Never>] = [:]

  /// Blocks while it reads the checkpoint, and delivers that before it returns.
  package init(
    rootDirectory: String, nodeName: String, on loop: any EventLoop, logger: Logger,
    send: @escaping @Sendable (APIRequest) async -> APIResponse,
    deliver: @escaping @Sendable (ClaimManager.Input) -> Void
  ) {
    let file = rootDirectory + "/dra_manager_state"
    checkpointFile = file
    self.nodeName = nodeName
    self.loop = loop
    self.logger = logger
    self.send = send
    self.deliver = deliver
    do {
      guard let bytes = try SmallFile.readIfPresent(file, limit: Self.maxCheckpointBytes) else { return }
      guard let checkpoint = ClaimCheckpoint(try JSONValue.parse(bytes, limits: .stored)) else {
        throw DeviceFailure("it has an unknown format or a wrong checksum")
      }
      deliver(.restored(checkpoint))
    } catch {
      logger.error(
        "cannot read \(file), so the claims of pods that have ended may stay prepared; reboot the node to free them",
        metadata: ["error": "\(error)"])
    }
  }

  /// Runs until the task is cancelled. It first deletes all of the node's slices, as upstream does, because a driver may
  /// have gone while no kubelet ran. The drivers that are there publish theirs again.
  package func run() async {
    var failures = 0
    while !Task.isCancelled, await !wipeSlices(of: nil) {
      failures += 1
      try? await Task.sleep(for: Self.wipeBackoff.delay(afterFailures: failures))
    }
    while (try? await Task.sleep(for: .seconds(86400))) != nil {}
    for monitor in monitors.values { monitor.cancel() }
    for connection in instances.values.joined() { connection.close() }
  }

  // MARK: - Registration

  package func register(_ plugin: Plugin) throws {
    let name = plugin.name
    // The name goes into a field selector.
    guard NameRules.dnsSubdomain(name.lowercased()).isEmpty else {
      throw DeviceFailure("the driver's name is invalid; it must be a DNS name, such as gpu.example.com")
    }
    let connection = try DriverConnection(plugin, on: loop)
    instances[name, default: []].append(connection)
    monitors.updateValue(Task { await monitor(name) }, forKey: name)?.cancel()
    deliver(.drivers(Set(instances.keys)))
  }

  package func deregister(_ plugin: Plugin) {
    guard let index = instances[plugin.name]?.firstIndex(where: { $0.socket == plugin.socket }) else {
      return
    }
    instances[plugin.name]?.remove(at: index).close()
    if instances[plugin.name]?.isEmpty == true { instances[plugin.name] = nil }
    deliver(.drivers(Set(instances.keys)))
  }

  /// Ends when the driver has no instance and no slices left, or registers again.
  private func monitor(_ driver: String) async {
    var (failedProbes, isWiped) = (0, false)
    while (try? await Task.sleep(for: Self.probePeriod)) != nil {
      failedProbes += 1
      for connection in instances[driver] ?? [] where await connection.isReachable {
        (failedProbes, isWiped) = (0, false)
      }
      guard failedProbes > Self.failedProbesBeforeWipe, !Task.isCancelled else { continue }
      if !isWiped, await wipeSlices(of: driver) {
        isWiped = true
        logger.warning("deleted the ResourceSlices of the DRA driver \(driver), which has gone")
      }
      if isWiped, instances[driver] == nil, !Task.isCancelled { return monitors[driver] = nil }
    }
  }

  /// Returns whether the slices are gone. Without a driver, those are the slices of all drivers on this node.
  private func wipeSlices(of driver: String?) async -> Bool {
    var selection = ListOptions()
    selection.fieldSelector = "spec.nodeName=\(nodeName)" + (driver.map { ",spec.driver=\($0)" } ?? "")
    guard
      case .failure(let status) = await send(
        .deleteCollection(ResourceSlice.resource, namespace: "", selection))
    else { return true }
    logger.debug("cannot delete the node's ResourceSlices", metadata: ["error": "\(status.message)"])
    return status.isNotFound
  }

  // MARK: - Effects

  package nonisolated func submit(_ effect: ClaimManager.Effect) {
    Task {
      switch effect {
      case .fetch(let key, let uid):
        await deliver(.fetched(podUID: uid, send(.get(ResourceClaim.resource, key))))
      case .call(let call): await deliver(.result(call, perform(call)))
      case .save(let checkpoint): await deliver(.saved(error: save(checkpoint)))
      }
    }
  }

  /// Calls the newest instance that can be reached.
  private func perform(_ call: DriverCall) async -> DriverCall.Result {
    var problem = "DRA driver \(call.driver) is not registered"
    for connection in (instances[call.driver] ?? []).reversed() {
      do { return try await connection.perform(call) } catch {
        problem = "\(call.operation.rawValue): \(Plugin.describe(error))"
        guard error.code == .unavailable else { break }
      }
    }
    return .failed(problem)
  }

  private func save(_ checkpoint: ClaimCheckpoint) async -> String? {
    do {
      try await BlockingThread.run { [checkpointFile] in
        try SmallFile.replace(checkpointFile, with: checkpoint.json.encodedSorted(), mode: 0o600)
      }
      return nil
    } catch {
      return "\(error)"
    }
  }
}
