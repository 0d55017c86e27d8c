internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
package import Logging
internal import SelfFencing
internal import Synchronization

/// `tern watchdog`: makes one promise after another. Between them the watchdog is disarmed.
package final class WatchdogProcess: Sendable {
  private static let reviewPeriod = Duration.seconds(30)
  /// MCL_CURRENT, MCL_FUTURE and MCL_ONFAULT: every page that was once used stays in memory.
  private static let lockingFlags: Int32 = 7

  private let nodeName: String
  private let devicePath: String
  private let timeout: Int
  private let allowsOnlyMasters: Bool
  private let logger: Logger
  private let client: WatchdogClient
  /// Unlike with a `Daemon`, a second signal does not end the process, since that would reboot the machine.
  private let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP])
  private let hasSignal = Atomic(false)
  /// Of all tasks, which log outside the lock.
  private let lastMessage = Mutex("")

  private var isStopping: Bool { hasSignal.load(ordering: .relaxed) }

  /// `timeout` is in seconds.
  package init(
    nodeName: String, kubeconfig: String, device: String, timeout: Int, allowsOnlyMasters: Bool,
    logger: Logger
  ) {
    self.nodeName = nodeName
    self.timeout = timeout
    self.allowsOnlyMasters = allowsOnlyMasters
    self.logger = logger
    devicePath = device
    client = WatchdogClient(kubeconfig: kubeconfig)
  }

  /// Returns after a signal. It neither returns nor throws while the watchdog is armed.
  package func run() async throws {
    try WatchdogDevice.check(devicePath)
    Signals.ignoreBrokenPipes()
    if mlockall(Self.lockingFlags) != 0 {
      logger.warning("cannot lock this process's memory, so a shortage of memory may reboot the machine")
    }
    let bootID = try SmallFile.readText(HostIdentifierFile.bootID).filter { !$0.isWhitespace }
    var nextAttempt = Duration.zero
    while !isStopping {
      if nextAttempt <= Clocks.uptime {
        if let (node, witnesses) = await unlessStopped({ await self.prepare(bootID: bootID) }) {
          try await promise(on: node, witnesses: witnesses)
        } else {
          nextAttempt = Clocks.uptime + .seconds(10)
        }
      }
      if !isStopping { await pause() }
    }
  }

  /// A signal cancels `body`.
  private func unlessStopped<Value: Sendable>(_ body: @escaping @Sendable () async -> Value?) async -> Value?
  {
    await withTaskGroup(of: Value?.self) { group in
      group.addTask(operation: body)
      group.addTask {
        while !self.isStopping, !Task.isCancelled { await self.pause() }
        return nil
      }
      defer { group.cancelAll() }
      return await group.next() ?? nil
    }
  }

  /// Logs why no promise can be made.
  private func prepare(bootID: String) async -> (Node, [FencingPromise.Witness])? {
    do {
      guard var own = try await client.node(nodeName), own.status.nodeInfo.bootID == bootID else {
        throw CommandFailure("the kubelet has not reported this boot yet")
      }
      // The restore of a backup can bring back a promise that nobody keeps.
      if own.fencingPromise != nil {
        own.metadata.annotations[FencingKey.promise] = nil
        try await client.update(own)
      }
      guard let witnesses = try await chooseWitnesses(among: client.nodes()) else {
        throw CommandFailure(
          "it needs two other nodes that are ready, run Tern's pod network and respond to pings"
            + (allowsOnlyMasters ? "" : ". One must be no master; see --allow-only-masters"))
      }
      while let node = try await client.node(nodeName), node.status.nodeInfo.bootID == bootID {
        guard let announcement = PromiseState.announcement(on: node) else { return (node, witnesses) }
        try await client.update(announcement)
        try await Task.sleep(for: .milliseconds(500))
      }
      return nil
    } catch {
      if !Task.isCancelled { report(.warning, "this node does not fence itself: \(error.explanation)") }
      return nil
    }
  }

  private func chooseWitnesses(among nodes: [Node]) async throws -> [FencingPromise.Witness]? {
    let candidates = WitnessCandidate.ranked(nodes, for: nodeName)
    let sockets = try candidates.map { try FencingSocket(.sender, address: $0.witness.address, promiseID: 0) }
    var silent = Set(sockets.indices)
    for _ in 0..<10 where !silent.isEmpty {
      for index in silent { sockets[index].ping(0) }
      try await Task.sleep(for: .milliseconds(100))
      silent = silent.filter { !sockets[$0].takeReply(to: 0) }
    }
    let responding = candidates.indices.filter { !silent.contains($0) }.map { candidates[$0] }
    return WitnessCandidate.choose(from: responding, allowsOnlyMasters: allowsOnlyMasters)
  }

  /// Returns when the promise is released.
  private func promise(on node: Node, witnesses: [FencingPromise.Witness]) async throws {
    let id = UInt64.random(in: 1...UInt64.max)
    let sockets = try witnesses.map { try FencingSocket(.sender, address: $0.address, promiseID: id) }
    let device = try WatchdogDevice.arm(devicePath, timeout: timeout)
    let promise = FencingPromise(
      id: id, bootID: node.status.nodeInfo.bootID, timeout: device.timeout, witnesses: witnesses)
    let feeder = WatchdogFeeder(PromiseState(promise, on: node), device: device, sockets: sockets)
    let feeding = Task {
      do { try await BlockingThread.run { feeder.run() } } catch { feeder.withdraw() }
    }
    await keep(feeder)
    await feeding.value
    device.disarm()
    report(.info, "no promise is stored, and the watchdog is disarmed")
  }

  /// Writes and reviews have tasks of their own, so that they never delay a read whose evidence the watchdog needs.
  private func keep(_ feeder: WatchdogFeeder) async {
    let (updates, writer) = AsyncStream.makeStream(of: Node.self, bufferingPolicy: .bufferingNewest(1))
    async let _: Void = write(updates)
    async let _: Void = keepReviewingWitnesses(of: feeder)
    var nextRead = Clocks.uptime + Self.reviewPeriod
    var lastChallenge: UInt64?
    while true {
      if isStopping { feeder.withdraw() }
      let state = feeder.state
      let isStarving = exchange(&lastChallenge, with: state.challenge) == state.challenge
      if isStarving || nextRead <= Clocks.uptime || !state.isSettled {
        nextRead = Clocks.uptime + Self.reviewPeriod
        do {
          if let update = try await readNode(for: feeder, isStarving: isStarving) { writer.yield(update) }
        } catch {
          warn(error.explanation, isStarving: isStarving)
        }
      }
      if feeder.state.isReleased { return }
      await pause()
    }
  }

  private func write(_ updates: AsyncStream<Node>) async {
    for await update in updates where !Task.isCancelled {
      do { try await client.update(update) } catch { warn(error.explanation) }
    }
  }

  private func warn(_ cause: String, isStarving: Bool = false) {
    guard !Task.isCancelled else { return }
    let outlook = isStarving ? "no witness responds, so the machine may reboot" : "the watchdog stays armed"
    report(.warning, "cannot check or change the promise; \(outlook): \(cause)")
  }

  /// Returns the update to send.
  private func readNode(for feeder: WatchdogFeeder, isStarving: Bool) async throws -> Node? {
    let (challenge, promise) = (feeder.state.challenge, feeder.state.promise)
    let node = try await client.node(nodeName) {
      self.warn("no API server has responded yet", isStarving: feeder.state.challenge == challenge)
    }
    // No evidence can come now. The withdrawal and the taint are conditional writes, so only one follows this read.
    if isStarving, let node, node.annotations[FencingKey.request] != nil,
      !node.spec.taints.contains(where: { $0.key == FencingKey.taint })
    {
      feeder.withdraw()
      report(.warning, "fencing is requested and no witness responds, so the promise is withdrawn")
    }
    let update = feeder.observe(node, challenge: challenge)
    guard feeder.state.isSettled else { return update }
    let names = promise.witnesses.map(\.name).joined(separator: ", ")
    report(
      .info, "this node reboots itself \(promise.timeout) s after it has lost the API and all of \(names)")
    return update
  }

  private func keepReviewingWitnesses(of feeder: WatchdogFeeder) async {
    while (try? await Task.sleep(for: Self.reviewPeriod)) != nil {
      guard feeder.state.isSettled else { continue }
      do { try await reviewWitnesses(of: feeder) } catch { warn(error.explanation) }
    }
  }

  private func reviewWitnesses(of feeder: WatchdogFeeder) async throws {
    let witnesses = feeder.state.promise.witnesses
    var nodes: [Node] = []
    for witness in witnesses {
      if let node = try await client.node(witness.name) { nodes.append(node) }
    }
    guard try await chooseWitnesses(among: nodes) != witnesses else { return }
    report(.info, "a witness is lost or has changed, so the promise is withdrawn")
    feeder.withdraw()
  }

  private func pause() async {
    try? await Task.sleep(for: .seconds(1))
    guard !Signals.drain(signals).isEmpty else { return }
    hasSignal.store(true, ordering: .relaxed)
    report(.notice, "stopping as soon as no promise is stored")
  }

  /// A state that lasts is logged once.
  private func report(_ level: Logger.Level, _ message: String) {
    let previous = lastMessage.withLock { exchange(&$0, with: message) }
    if previous != message { logger.log(level: level, "\(message)") }
  }
}
