internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Logging
internal import MachineState

/// A machine's part in `tern reboot` and `tern shutdown`. It writes nothing to the disk, which may be full.
struct PowerAgent {
  enum Outcome { case goOn, restart }

  /// With less, a member cannot begin a segment of its log, and the runtime may fail to start containers.
  private static let minimumFreeBytes = 128 << 20
  /// For a command on this machine to print its result, and for the other masters to see that all have stopped.
  private static let lastPause = Duration.seconds(2)
  /// Between the polls of a master that waits for the other machines.
  private static let pause = Duration.milliseconds(500)
  /// A master waits no longer for the others once the API has failed for this long.
  private static let apiPatience = Duration.seconds(10)

  private let machine: Machine
  /// Nil if the kernel does not tell the boot's ID.
  private var state: PowerState?
  /// Unlike the uptime, this clock runs on while the machine is suspended.
  private let origin = ContinuousClock.now

  /// Has an accepted request to power off and the uptime in seconds, for a service that restarts in the middle.
  private var acceptedFile: String { machine.layout.runDirectory + "/poweroff" }

  /// Whether `follow` has something to do later, even if the Node does not change.
  var needsReview: Bool { state?.markedSince != nil }

  init(machine: Machine) {
    self.machine = machine
    state = MachinePower.bootID.map(PowerState.init(boot:))
  }

  /// Call it with each state of the machine's Node. Once the machine goes down, it ends only with its task.
  mutating func follow(_ json: JSONValue, isProgramIntact: Bool, _ client: KubeClient) async throws -> Outcome
  {
    let (node, time) = (Node(json), ContinuousClock.now - origin)
    if let action = state?.accept(node.powerRequest, at: time) {
      if action != .reboot, let request = node.powerRequest {
        let text = "\(request.text)\n\(Clocks.uptime.components.seconds)"
        try? SmallFile.replace(acceptedFile, with: Array(text.utf8), mode: 0o600)
      }
      return try await carryOut(action, client)
    }
    if let request = UpgradeAnnotations(node: json).reportRequest, request != state?.report.response {
      let obstacle =
        isProgramIntact ? await obstacle() : "`tern --version` fails there. Install the package again"
      let ticket = UpgradeAnnotations.newID()
      state?.respond(to: request, ticket: ticket, obstacle: obstacle, at: time)
    }
    if let changes = state?.changes(to: node, at: time), !changes.isEmpty {
      try await client.annotate(node: node.name, changes)
    }
    return .goOn
  }

  /// Goes on with a request that an earlier start of the service has accepted in this boot. It needs no API.
  mutating func resume(_ client: KubeClient) async throws -> Outcome {
    let lines = ((try? SmallFile.readText(acceptedFile)) ?? "").split(separator: "\n").map(String.init)
    guard lines.count == 2, let request = PowerRequest(lines[0]), request.boot == state?.report.boot,
      case .powerOff(let turn, let seconds) = request.action, let accepted = UInt32(lines[1])
    else { return .goOn }
    state?.report.progress = .stopping
    let remaining = seconds - (Int(Clocks.uptime.components.seconds) - Int(accepted))
    return try await carryOut(.powerOff(turn, seconds: min(max(remaining, 1), seconds)), client)
  }

  private func obstacle() async -> String? {
    let layout = machine.layout
    for directory in [layout.stateDirectory, layout.nodeDirectory] {
      guard let free = Directories.freeBytes(in: directory), free < Self.minimumFreeBytes else { continue }
      return
        "its disk is full: \(directory) has \(free >> 20) MiB free. Make room for \(Self.minimumFreeBytes >> 20) MiB"
    }
    guard await MachineUnit.isDisabled() else { return nil }
    return "\(MachineLayout.unit) would not start at its boot. Run `systemctl enable tern` there"
  }

  private mutating func carryOut(_ action: PowerRequest.Action, _ client: KubeClient) async throws -> Outcome
  {
    var client = client
    (client.timeout, client.waitsToRetry) = (.seconds(5), false)
    var power = MachinePower(logger: machine.logger)
    await publish(client)
    do {
      switch action {
      case .reboot:
        machine.logger.notice("rebooting, as `tern reboot` has asked")
        try await Task.sleep(for: Self.lastPause)
        try await power.reboot()
      case .powerOff(let turn, let seconds):
        machine.logger.notice("switching this machine off, as `tern shutdown` has asked")
        try await prepareForPowerOff(&power, in: turn, within: .seconds(seconds), client)
        try await power.powerOff()
      }
    } catch {
      // systemd may stop this service before systemctl has returned.
      try Task.checkCancellation()
      machine.logger.error("this machine stays on: \(error.explanation)")
      state?.report.progress = nil
      state?.report.failure = error.explanation
      await publish(client)
      guard action != .reboot else { return .goOn }
      try? DurableFile.remove(acceptedFile)
      await power.resume()
      // A kubelet that has shut down starts no pod.
      return .restart
    }
    while true { try await Task.sleep(for: .seconds(3600)) }
  }

  private mutating func prepareForPowerOff(
    _ power: inout MachinePower, in turn: PowerRequest.Turn, within limit: Duration, _ client: KubeClient
  ) async throws {
    let start = ContinuousClock.now
    let (middle, end) = (start + limit / 2, start + limit)
    await power.withdrawPromise(within: limit)
    // The nodes' volumes may need controllers that run on the masters.
    if turn == .last { try await waitForOthers(in: [.first], until: middle, client) }
    try await power.stopPods(until: turn == .last ? end : middle)
    state?.report.progress = .stopped
    await publish(client)
    guard turn == .last else { return }
    // A node may have got its request only after the first wait.
    try await waitForOthers(in: [.first, .last], until: end, client)
    try await Task.sleep(for: Self.lastPause)
  }

  private func waitForOthers(
    in turns: [PowerRequest.Turn], until deadline: ContinuousClock.Instant, _ client: KubeClient
  )
    async throws
  {
    var lastResponse = ContinuousClock.now
    while ContinuousClock.now < min(deadline, lastResponse + Self.apiPatience) {
      if let nodes = try? await client.machineNodes() {
        let others = nodes.filter { $0.name != machine.configuration.name }
        guard others.contains(where: { turns.contains(where: $0.isStopping) }) else { return }
        lastResponse = .now
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  /// A request that was accepted is carried out also without the API.
  private func publish(_ client: KubeClient) async {
    do {
      try await client.annotate(node: machine.configuration.name, [PowerKey.report: state?.report.text])
    } catch {
      machine.logger.warning("cannot report this machine's progress on its Node: \(error.explanation)")
    }
  }
}
