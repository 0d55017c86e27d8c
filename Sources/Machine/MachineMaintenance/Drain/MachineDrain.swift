internal import EtcdClient
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
package import MachineState

/// `tern drain` and `tern undrain`. All progress is on the Node and in the settings, so either can be run again.
package struct MachineDrain {
  /// For nodes, balancers and the scheduler to act on what has been written.
  static let settlingTime = Duration.seconds(3)
  /// With `--force`, for an address that no other node can hold, or a volume whose unmount hangs.
  private static let patience = Duration.seconds(30)

  private let machine: Machine
  private let name: String
  private let timeout: Duration
  /// Set by a command of which the drain is one step, and which holds the `MaintenanceLock`: what to do after a timeout.
  var enclosingRemedy: String?

  /// `machine` runs the command, and is also its target unless there is a `name`.
  package init(of name: String?, on machine: Machine, timeout: Duration) {
    self.machine = machine
    self.name = name ?? machine.configuration.name
    self.timeout = timeout
  }

  package func drain(isForced: Bool) async throws -> DrainReport {
    try await connect(as: "`tern drain \(name)`") { node, master in
      var report = DrainReport(name: name, drained: true)
      let found = try await observe(node, master)
      guard !found.isOutdatedMaster else {
        throw CommandFailure(
          "cannot drain \(name): a master must run 0.4.0 or later for that. Nothing was changed. "
            + "Run `tern upgrade` first, or move only its pods with `kubectl drain`.")
      }
      report.warnings = found.objections
      try check(report.warnings, isForced: isForced, state: "Nothing was changed.")
      let deadline = DrainDeadline(
        after: timeout,
        remedy: enclosingRemedy ?? "Run the command again to go on, or `tern undrain \(name)` to go back.")
      StandardError.print("Cordoning \(name)")
      try await node.mark(.draining)
      try await Task.sleep(for: Self.settlingTime)
      let evicted = try await moveWorkloads(node, deadline, isForced: isForced, into: &report)
      if let master {
        // Another master may have failed while the pods moved.
        let plan = try await observe(node, master)
        try check([plan.quorumObjection].compactMap(\.self), isForced: isForced, state: "It stays cordoned.")
        report.warnings += try await handOver(master, node, to: plan.successors.first, deadline)
      }
      try await Task.sleep(for: Self.settlingTime)
      // A node that was down during the evictions may have returned since.
      let hasPods = try await node.pods().contains { evicted.contains($0.uid) }
      if try await node.read().isDown || hasPods {
        report.warnings.append("its node was lost or not ready, so its pods may not have stopped")
      }
      try await node.mark(.drained)
      return report
    }
  }

  package func undrain() async throws -> DrainReport {
    guard machine.isMaster else {
      throw CommandFailure("a node may not lift a cordon. Run `tern undrain \(name)` on a master.")
    }
    return try await connect(as: "`tern undrain \(name)`") { node, master in
      let deadline = DrainDeadline(
        after: timeout, remedy: "Start \(name) or run `tern doctor` there, and then run this command again.")
      try await Undrain(node: node, master: master).run(to: MachineUse(), by: deadline)
      return DrainReport(name: name, drained: false)
    }
  }

  /// `body` gets a `MasterDrain` if the target is a master.
  private func connect(as command: String, _ body: (NodeDrain, MasterDrain?) async throws -> DrainReport)
    async throws -> DrainReport
  {
    guard !machine.isArbiter else {
      throw CommandFailure("an arbiter has no rights over the cluster. Run \(command) on a master.")
    }
    guard machine.isMaster || name == machine.configuration.name else {
      throw CommandFailure("a node has no rights over other machines. Run \(command) there or on a master.")
    }
    do {
      return try await machine.withAPI { client in
        let node = NodeDrain(name: name, client: client)
        guard machine.isMaster else { return try await body(node, nil) }
        return try await machine.withStore { store in
          guard let master = try await MasterDrain(of: name, on: machine, store: store) else {
            return try await body(node, nil)
          }
          guard enclosingRemedy == nil else { return try await body(node, master) }
          // Otherwise two commands could each find that the quorum does not need their master.
          return try await MaintenanceLock.holding(
            as: "\(command) on \(machine.configuration.name)", in: store
          ) { _ in try await body(node, master) }
        }
      }
    } catch let status as APIStatus {
      throw CommandFailure(
        status.isNotFound
          ? "the cluster has no node \(name). `kubectl get nodes` lists the names."
          : "cannot use the API: \(status.message). See `tern doctor`, and then run this command again.")
    } catch let failure as CallFailure {
      throw CommandFailure("the store has no quorum, or cannot be reached: \(failure). See `tern status`.")
    }
  }

  private func observe(_ node: NodeDrain, _ master: MasterDrain?) async throws -> DrainPlan {
    var plan = try await DrainPlan(name: node.read().name, nodes: node.allNodes(), pods: node.pods())
    if let master { plan.masters = try await .observe(from: machine, settings: master.settings()) }
    return plan
  }

  private func check(_ objections: [String], isForced: Bool, state: String) throws {
    guard !objections.isEmpty, !isForced else { return }
    throw CommandFailure(
      "cannot drain \(name):\n  \(objections.joined(separator: "\n  "))\n\(state) To accept that, add --force."
    )
  }

  /// Returns the UIDs of the evicted pods.
  private func moveWorkloads(
    _ node: NodeDrain, _ deadline: DrainDeadline, isForced: Bool, into report: inout DrainReport
  ) async throws -> Set<String> {
    // They are chosen once, because the replacement of a pod that tolerates the cordon may come here again.
    let pods = try await observe(node, nil).podsToEvict
    let uids = Set(pods.map(\.uid))
    try await deadline.run("Evicting its pods") { try await node.evict(uids) }
    report.evictedPods = pods.map(\.key.description)
    // With `externalTrafficPolicy: Local`, an address can only follow the pods.
    report.warnings += try await deadline.run(
      "Moving its LoadBalancer addresses", patience: isForced ? Self.patience : nil
    ) {
      try await node.heldServices().map { "no other node has taken the address of Service \($0)" }
    }
    var lasting: [String] = []
    report.warnings += try await deadline.run(
      "Releasing its volumes", patience: isForced ? Self.patience : nil
    ) {
      let release = try await node.volumeRelease()
      lasting = release.warnings
      return release.obstacles
    }
    report.warnings += lasting.map(\.escapingControlCharacters)
    return uids
  }

  /// Returns warnings.
  private func handOver(
    _ master: MasterDrain, _ node: NodeDrain, to successor: ClusterSettings.Master?, _ deadline: DrainDeadline
  ) async throws -> [String] {
    guard let successor else { return ["no other master can take over"] }
    let settings = try await master.settings { $0.beginDrain(of: name) }
    guard settings.drains[name] != nil else {
      return ["its servers keep running, because too many masters are drained"]
    }
    var wait = HandoverWait()
    let start = ContinuousClock.now
    try await deadline.run(
      "Handing over the API's address, the Leases, its clients and the store's leadership"
    ) {
      // A machine that is off has nothing to hand over.
      if try await node.read().isDown, try await !master.probe().responds { return [] }
      guard try await master.settings().drains[name] == .drained else {
        wait.observe(try await master.probe(.store), at: .now - start)
        guard wait.warning == nil else { return [] }
        return [
          "tern.service on \(name) has not stopped its servers yet; its log names the one that it waits for"
        ]
      }
      try await master.transferLeadership(to: successor)
      return []
    }
    let warnings = [wait.warning].compactMap(\.self)
    guard settings.endpoint == nil, !master.target.isArbiter else { return warnings }
    return warnings + [
      "kubeconfigs that name \(master.target.apiServer) need `--server \(successor.apiServer)` meanwhile"
    ]
  }
}
