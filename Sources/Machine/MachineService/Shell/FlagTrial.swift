internal import EtcdClient
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MachineState
internal import Timing

/// A master's part in a `FlagRollout`: it watches its servers restart, and goes back if they do not come up.
struct FlagTrial {
  /// The old API server may need 33 s to stop.
  private static let timeout = Duration.seconds(90)
  /// A server that refuses its flags has exited by then.
  private static let settlingTime = Duration.seconds(4)
  /// The balancers probe once a second, and need two probes to use a server again.
  private static let probeTime = Duration.seconds(3)

  let machine: Machine
  let inbox: MachineSupervisor.Inbox

  /// Returns at once unless it is this master's turn. The supervisor has been told to follow `plan`.
  func takeTurn(in settings: ClusterSettings, plan: MachinePlan, store: EtcdClient) async throws {
    guard let rollout = settings.rollout else { return }
    let name = machine.configuration.name
    guard let (master, state) = rollout.turn, master == name else {
      // The master whose turn it was may have been removed.
      return try await update(store, settings) { $0.advanceRollout() }
    }
    let roles = rollout.flags.inEffect.roles(differingFrom: settings.flags.inEffect)
    var failure = try await problem(of: roles, in: plan)
    if let cause = failure, state == .trying {
      machine.logger.error("going back to the earlier shared flags: \(cause)")
      var earlier = plan
      earlier.sharedFlags = settings.flags
      inbox.send(.follow(earlier))
      if let cause = try await problem(of: roles, in: earlier) {
        failure?.append(". With its earlier flags: \(cause)")
      }
    }
    try await update(store, settings) {
      guard $0.rollout?.flags == rollout.flags else { return }
      $0.endTurn(of: name, in: state, failure: failure.map { "on \(name), \($0)" })
    }
  }

  /// If this gave up at once, a short loss of the quorum would repeat the whole turn.
  private func update(
    _ store: EtcdClient, _ known: ClusterSettings, _ change: (inout ClusterSettings) -> Void
  ) async throws {
    _ = try await retry(upTo: Self.timeout) {
      try await SettingsStore(store).update { present in
        var settings = present ?? known
        change(&settings)
        return settings
      }
    }
  }

  /// Waits until these roles work with the plan's flags. Returns why they do not, and throws only if cancelled.
  private func problem(of roles: [Role], in plan: MachinePlan) async throws -> String? {
    let processes = RoleProcess.all.filter { roles.contains($0.role) && plan.runs($0) }
    let deadline = ContinuousClock.now + Self.timeout
    var readySince: ContinuousClock.Instant?
    while true {
      var missing: String?
      for process in processes {
        let status = inbox.status(of: process).flatMap {
          $0.sharedFlags == plan.sharedFlags.inEffect[process.role] ? $0 : nil
        }
        if let failure = status?.failure { return failure }
        if status?.hasRun(for: Self.settlingTime) != true {
          missing = "\(process.rawValue) has not restarted"
        }
      }
      if missing == nil, roles.contains(.apiserver), !plan.isDrained { missing = await apiServerProblem() }
      readySince = missing == nil ? readySince ?? .now : nil
      if let readySince, !roles.contains(.apiserver) || .now - readySince >= Self.probeTime { return nil }
      if let missing, .now >= deadline { return "after \(Self.timeout.components.seconds) s, \(missing)" }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  /// It asks as the master's node too, since an administrator passes nearly any authorizer.
  private func apiServerProblem() async -> String? {
    do {
      _ = try await machine.withAPI(on: [machine.asMaster]) { try await $0.raw("GET", "/readyz") }
      var node = try KubeConfig.load(path: machine.layout.nodeKubeconfig)
      (node.servers, node.usesEnvironmentProxy) = ([machine.asMaster.apiServer], false)
      let path = RequestText.path(.nodes, namespace: "", name: machine.configuration.name)
      do { _ = try await node.withClient { try await $0.raw("GET", path) } } catch let status as APIStatus
        where status.isNotFound
      {}
      return nil
    } catch {
      let lines = error.explanation.split(separator: "\n").filter { !$0.hasPrefix("[+]") }
      return "the API server does not work: \(lines.joined(separator: "; ").prefix(300))"
    }
  }
}
