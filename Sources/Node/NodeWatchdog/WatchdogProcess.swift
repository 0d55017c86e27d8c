internal import Glibc
internal import Host
internal import KubeObject
internal import KubeTypes
package import Logging
internal import SelfFencing
internal import Synchronization

/// `tern watchdog`: makes one promise after another. Between them the watchdog is disarmed.
package final class WatchdogProcess {
  private static let reviewPeriod = Duration.seconds(30)
  /// MCL_CURRENT, MCL_FUTURE and MCL_ONFAULT: every page that was once used stays in memory.
  private static let lockingFlags: Int32 = 7
  private static let outOfServiceTaint = "node.kubernetes.io/out-of-service"

  private let nodeName: String
  private let devicePath: String
  private let timeout: Int
  private let allowsOnlyMasters: Bool
  private let logger: Logger
  private let client: WatchdogClient
  /// Unlike with a `Daemon`, a second signal does not end the process, since that would reset the machine.
  private let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP])
  private var isStopping = false
  private var lastMessage = ""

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
      logger.warning("cannot lock this process's memory, so a shortage of memory may reset the machine")
    }
    let bootID = try SmallFile.readText("/proc/sys/kernel/random/boot_id").filter { !$0.isWhitespace }
    var nextAttempt = Duration.zero
    while !isStopping {
      if nextAttempt <= Clocks.uptime {
        if let (node, witnesses) = await prepare(bootID: bootID) {
          try await promise(on: node, witnesses: witnesses)
        } else {
          nextAttempt = Clocks.uptime + .seconds(10)
        }
      }
      if !isStopping { await pause() }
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
      guard let node = try await client.node(nodeName), node.status.nodeInfo.bootID == bootID else {
        return nil
      }
      return (node, witnesses)
    } catch {
      report(.warning, "this node does not fence itself: \(error.explanation)")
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
    let feeder = WatchdogFeeder(PromiseKeeper(promise, on: node), device: device, sockets: sockets)
    let feeding = Task {
      do { try await BlockingThread.run { feeder.run() } } catch { feeder.keeper.withLock { $0.withdraw() } }
    }
    await keep(feeder)
    await feeding.value
    device.disarm()
    report(.info, "no promise is stored, and the watchdog is disarmed")
  }

  private func keep(_ feeder: WatchdogFeeder) async {
    var nextReview = Clocks.uptime + Self.reviewPeriod
    var lastChallenge: UInt64?
    while true {
      if isStopping { feeder.keeper.withLock { $0.withdraw() } }
      let state = feeder.state
      let isStarving = exchange(&lastChallenge, with: state.challenge) == state.challenge
      let isReviewDue = nextReview <= Clocks.uptime
      if isReviewDue { nextReview = Clocks.uptime + Self.reviewPeriod }
      do {
        if isStarving || isReviewDue || !state.isSettled {
          try await synchronize(feeder, isStarving: isStarving)
        }
        if isReviewDue, feeder.state.isSettled { try await reviewWitnesses(of: feeder) }
      } catch {
        let outlook =
          isStarving ? "no witness responds, so the machine may be reset" : "the watchdog stays armed"
        report(.warning, "cannot check or change the promise; \(outlook): \(error.explanation)")
      }
      if feeder.state.isReleased { return }
      await pause()
    }
  }

  private func synchronize(_ feeder: WatchdogFeeder, isStarving: Bool) async throws {
    let (challenge, promise) = (feeder.state.challenge, feeder.state.promise)
    let node = try await client.node(nodeName)
    // No evidence can come now. The withdrawal and the taint are conditional writes, so only one follows this read.
    if isStarving, let node, node.annotations[FencingKey.request] != nil,
      !node.spec.taints.contains(where: { $0.key == Self.outOfServiceTaint })
    {
      feeder.keeper.withLock { $0.withdraw() }
      report(.warning, "fencing is requested and no witness responds, so the promise is withdrawn")
    }
    let update = feeder.keeper.withLock { $0.observe(node, challenge: challenge) }
    if let update { try await client.update(update) }
    guard feeder.state.isSettled else { return }
    let names = promise.witnesses.map(\.name).joined(separator: ", ")
    report(
      .info, "this node resets itself \(promise.timeout) s after it has lost the API and all of \(names)")
  }

  private func reviewWitnesses(of feeder: WatchdogFeeder) async throws {
    let witnesses = feeder.state.promise.witnesses
    var nodes: [Node] = []
    for witness in witnesses {
      if let node = try await client.node(witness.name) { nodes.append(node) }
    }
    guard try await chooseWitnesses(among: nodes) != witnesses else { return }
    report(.info, "a witness is lost or has changed, so the promise is withdrawn")
    feeder.keeper.withLock { $0.withdraw() }
  }

  private func pause() async {
    try? await Task.sleep(for: .seconds(1))
    guard !Signals.drain(signals).isEmpty else { return }
    isStopping = true
    report(.notice, "stopping as soon as no promise is stored")
  }

  /// A state that lasts is logged once.
  private func report(_ level: Logger.Level, _ message: String) {
    if exchange(&lastMessage, with: message) != message { logger.log(level: level, "\(message)") }
  }
}
