internal import CRI
internal import HTTP2
internal import KubeObject
internal import Kubelet
internal import Logging
internal import PodEnvironment

extension ContainerRuntime {
  private static let relistInterval = Duration.seconds(10)
  private static let relistIntervalWithoutEvents = Duration.seconds(1)

  /// Connects, follows the runtime until it goes away, and begins again. An outage is reported at once: the
  /// kubelet decides for how long the node stays ready.
  func monitor() async {
    var isDown = false
    var delay = Duration.zero
    while (try? await Task.sleep(for: delay)) != nil {
      do {
        try await connect()
        isDown = false
        let connected = ContinuousClock.now
        // A runtime that fails right after each connection is not asked at full speed.
        defer { if ContinuousClock.now - connected > .seconds(5) { delay = .zero } }
        try await follow()
      } catch {
        guard !Task.isCancelled else { return }
        let problem = Self.problem(error)
        if !isDown {
          logger.warning(
            "container runtime is down: \(problem); trying again",
            metadata: ["socket": "\(settings.socketPath)"])
        }
        isDown = true
        var down = status ?? RuntimeStatus(name: runtime.name, version: runtime.version)
        down.runtimeProblem = problem
        publish(down)
        delay = min(delay + .milliseconds(20), .seconds(1))
      }
    }
  }

  private static func problem(_ error: any Error) -> String {
    guard (error as? GRPCStatus)?.code == .unimplemented else { return RuntimeFailure(error).description }
    return "it does not serve CRI v1 (\(RuntimeFailure(error))). Docker's containerd has \"cri\" among the "
      + "disabled_plugins in /etc/containerd/config.toml: remove it there, and restart containerd"
  }

  private func connect() async throws {
    let version = try await client.version()
    let response = try await client.status(verbose: true)
    runtime = RuntimeDescription(version, response, try? await client.runtimeConfig())
    runtime.disabledGates = settings.disabledGates
    do {
      try await cgroups.prepare(
        cgroupDriver, allocatable: settings.allocatable, reservedPIDs: settings.reservedPIDs)
    } catch {
      logger.error("cannot set up the cgroups of pods", metadata: ["error": "\(error)"])
    }
    unreadPods = []
    for uid in try await changedPods() where try await !succeeds(uid, refresh) { unreadPods.insert(uid) }
    publish(runtime.status(response))
    try await deliverPods()
    logger.info(
      "connected to \(runtime.name) \(runtime.version)",
      metadata: ["pods": "\(records.count)", "cgroupDriver": "\(cgroupDriver)"])
  }

  /// A pod that the runtime cannot describe must not take the node down. Throws only if the runtime is gone.
  private func succeeds(_ podUID: String, _ read: (String) async throws -> Void) async throws -> Bool {
    do {
      try await read(podUID)
      return true
    } catch let error as GRPCStatus where error.code != .unavailable {
      logger.warning(
        "cannot read a pod's state", metadata: ["uid": "\(podUID)", "error": "\(error.message)"])
      return false
    }
  }

  private func knownPods() async throws -> Set<String> {
    // Logs only add pods of which nothing else is left, so the node can do without them.
    let withLogs = (try? await Files.work { [logs] in try logs.podUIDs() }) ?? []
    return Set(try await environment.podUIDs() + withLogs).union(records.keys)
  }

  /// A pod that has not been read is left out, since the kubelet would take its containers for lost.
  private func deliverPods() async throws {
    let pods = try await knownPods().subtracting(unreadPods).sorted().map { uid in
      RuntimePod(
        uid: uid, namespace: records[uid]?.namespace ?? "", name: records[uid]?.name ?? "",
        state: takeState(of: uid))
    }
    deliver(.runtimePods(pods))
  }

  /// Ends only by throwing.
  private func follow() async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { try await self.followExits() }
      group.addTask { try await self.relist(every: Self.relistInterval) }
      group.addTask { try await self.followStatus() }
      group.addTask { await self.rotateLogs() }
      group.addTask {
        await repeating(every: .seconds(60)) {
          await self.images.collect(all: false, sandboxImage: self.runtime.sandboxImage)
        }
      }
      defer { group.cancelAll() }
      while try await group.next() != nil {}
    }
    throw CancellationError()
  }

  // MARK: The runtime's status

  /// While something is not ready, as when a new node waits for its network configuration, it is asked for often.
  private func followStatus() async throws {
    var delay = Duration.zero
    reportedPodCIDRs = []
    defer { reportedPodCIDRs = nil }
    try await reportPodCIDRs()
    while true {
      let isReady = status?.runtimeProblem == nil && status?.networkProblem == nil
      delay = isReady ? .seconds(10) : min(delay + .milliseconds(20), .seconds(1))
      try await Task.sleep(for: delay)
      publish(runtime.status(try await client.status()))
    }
  }

  private func publish(_ reported: RuntimeStatus) {
    var new = reported
    new.supportsAppArmor = node.hasAppArmor
    new.networkProblem = new.networkProblem ?? settings.linkProblem()
    guard new != status else { return }
    status = new
    deliver(.runtimeStatus(new))
  }

  // MARK: Changes of pods

  private func followExits() async throws {
    let end = await client.watchExits { id in Task { await self.awaitExit(of: id) } }
    guard end.code != .unavailable, end.code != .cancelled, end.code != .ok else { throw end }
    logger.info("the runtime has no event stream; listing its containers each second")
    try await relist(every: Self.relistIntervalWithoutEvents)
  }

  /// containerd announces an exit before it has cleaned up, and CRI shows it only then.
  private func awaitExit(of id: String) async {
    guard let (podUID, record) = records.first(where: { $0.value.hasSandboxOrContainer(id) }) else { return }
    let isContainer = record.container(id) != nil
    _ = try? await exitPolls.run(for: podUID) { [client] in
      for round in 1...60 {
        let isOver =
          isContainer
          ? await (try? client.containerStatus(id))?.state ?? .exited == .exited
          : await (try? client.sandboxStatus(id))?.state != .ready
        if isOver { break }
        try? await Task.sleep(for: .milliseconds(5 + 2 * round))
      }
    }
    // If this fails or comes too early, the next relist makes up for it.
    try? await report(podUID)
  }

  private func relist(every interval: Duration) async throws {
    while true {
      let start = ContinuousClock.now
      var stillUnread: Set<String> = []
      for uid in try await changedPods() where try await !succeeds(uid, report) { stillUnread.insert(uid) }
      if !unreadPods.isSubset(of: stillUnread) {
        // Only this list tells the kubelet of orphans.
        unreadPods.formIntersection(stillUnread)
        try await deliverPods()
      }
      metrics.recordRelist(since: start)
      try await Task.sleep(for: interval)
    }
  }

  /// The pods whose sandboxes or containers differ from their records.
  private func changedPods() async throws -> [String] {
    var summaries: [String: [String: Int]] = [:]
    do throws(GRPCStatus) {
      for sandbox in try await client.listSandboxes() {
        summaries[sandbox.metadata.uid, default: [:]][sandbox.id] = sandbox.state.rawValue
      }
      for container in try await client.listContainers() {
        guard let uid = container.labels[RuntimeLabels.podUID] else { continue }
        summaries[uid, default: [:]][container.id] = container.state.rawValue
      }
    } catch {
      // The lists hold annotations of pods, which can take them beyond the runtime's limit for one message.
      guard error.code == .resourceExhausted else { throw error }
      return try await knownPods().sorted()
    }
    return Set(summaries.keys).union(records.keys).filter { summaries[$0] != records[$0]?.summary }.sorted()
  }

  // MARK: Logs

  /// Each pod has its own task, since the runtime may hang when it is to reopen a log.
  private func rotateLogs() async {
    await withDiscardingTaskGroup { group in
      repeat {
        for uid in records.keys where rotatingPods.insert(uid).inserted {
          group.addTask { await self.rotateLogs(podUID: uid) }
        }
      } while (try? await Task.sleep(for: settings.housekeepingInterval)) != nil
    }
  }

  private func rotateLogs(podUID: String) async {
    defer { rotatingPods.remove(podUID) }
    for container in records[podUID]?.containers ?? []
    where container.state == .running && !container.logPath.isEmpty {
      do {
        try await rotateLog(of: container)
      } catch {
        guard !Task.isCancelled else { return }
        logger.warning("cannot rotate \(container.logPath)", metadata: ["error": "\(RuntimeFailure(error))"])
      }
    }
  }

  private func rotateLog(of container: ContainerRecord) async throws {
    let rotation = try await Files.work { [logs] in try logs.rotate(container.logPath, at: .current) }
    guard rotation != .notNeeded else { return }
    do {
      try await client.reopenLog(of: container.id)
    } catch {
      if case .moved(let target) = rotation {
        try await Files.work { [logs] in logs.undoRotation(container.logPath, movedTo: target) }
      }
      throw error
    }
  }
}
