internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
internal import MachineState
internal import MachineUpgrade

/// One look at the cluster, and what it says for or against a reboot.
struct RebootFacts {
  struct Problem: Sendable, Equatable, Encodable {
    enum Kind: String, Encodable {
      /// These three may pass within seconds.
      case silent, unhealthy, quorum
      case earlierRelease, obstacle, tooFewMasters, pods
    }

    var machine: String
    var kind: Kind
    var message: String

    var mayPass: Bool { [.silent, .unhealthy, .quorum].contains(kind) }
  }

  /// Without simulated ones.
  var nodes: [Node]
  var masters: MembershipView
  /// The report requests to which a current report responds.
  var asked: Set<String> = []

  var leader: String? { masters.voters.first(where: \.health.isLeader)?.name }
  /// Also of a master that has no Node.
  var names: Set<String> { Set(nodes.map(\.name) + masters.masters.map(\.name)) }

  func node(_ name: String) -> Node? { nodes.first { $0.name == name } }
  func isMaster(_ name: String) -> Bool { masters.masters.contains { $0.name == name } }

  func hasRebooted(_ entry: RebootRound.Entry) -> Bool {
    node(entry.name)?.powerReport.map { $0.boot != entry.boot } ?? false
  }

  /// Whether it has accepted a request, and is not back yet.
  func isGoingDown(_ name: String) -> Bool { node(name)?.powerReport?.progress != nil }

  /// Nil if all of its roles work. Those of a drained master are its member and its node.
  func healthProblem(of name: String) -> String? {
    guard let node = node(name) else { return "it has no Node" }
    guard !isGoingDown(name) else { return "it is off, or on its way down" }
    guard node.powerReport.map({ node.isReady(inBoot: $0.boot) }) ?? node.isReady else {
      return "its Node is not ready"
    }
    guard node.silence == nil else { return "it does not respond to the other nodes' pings" }
    guard isMaster(name) else { return nil }
    guard masters.drained.contains(name) else { return masters.problem(of: name) }
    guard let voter = masters.voters.first(where: { $0.name == name }) else {
      return "it is no voter of the store"
    }
    return voter.health.memberProblem.map { "its member is not ready: \($0)" }
      ?? (voter.isReady ? nil : "its member is down")
  }

  /// Nil if it has just said that it can reboot, and all of its roles work.
  func problem(of name: String) -> Problem? {
    func problem(_ kind: Problem.Kind, _ message: String) -> Problem {
      Problem(machine: name, kind: kind, message: message)
    }
    if let node = node(name), !isGoingDown(name) {
      let upgrade = UpgradeAnnotations(node: node.json)
      guard let running = upgrade.running else {
        return problem(.earlierRelease, "it does not run tern.service. Run `tern adopt` there")
      }
      guard let report = node.powerReport, asked.contains(report.response) else {
        return upgrade.reportResponse.map(asked.contains) == true
          ? problem(
            .earlierRelease, "it runs \(running), which cannot reboot on request. Run `tern upgrade` first")
          : problem(.silent, "it does not respond. It is down, or tern.service does not run there")
      }
      if let obstacle = report.obstacle { return problem(.obstacle, obstacle) }
    }
    return healthProblem(of: name).map { problem(.unhealthy, $0) }
  }

  /// Nil if the others can write while it is off. `isForced` excuses only a cluster of one or two working voters.
  func quorumProblem(of name: String, isForced: Bool) -> Problem? {
    guard masters.isConfirmed, masters.hasReadyQuorum else {
      return Problem(machine: name, kind: .quorum, message: "the store has no quorum")
    }
    let plan = DrainPlan(name: name, nodes: nodes, pods: [], masters: masters)
    guard isMaster(name), let objection = plan.quorumObjection else { return nil }
    let othersWork = masters.voters.allSatisfy { $0.name == name || masters.problem(of: $0.name) == nil }
    guard masters.voters.count < 3, othersWork else {
      return Problem(machine: name, kind: .quorum, message: objection)
    }
    return isForced ? nil : Problem(machine: name, kind: .tooFewMasters, message: objection)
  }

  /// What speaks against rebooting `targets`, one at a time. The round's other machines must work too, because a
  /// failure of one may be the round's doing.
  func problems(rebooting targets: [String], in round: RebootRound, isForced: Bool) -> [Problem] {
    let own = round.entries.filter { $0.state != .skipped }.compactMap { entry -> Problem? in
      guard !targets.contains(entry.name) else { return problem(of: entry.name) }
      return healthProblem(of: entry.name).map { Problem(machine: entry.name, kind: .unhealthy, message: $0) }
    }
    let blamed = Set(own.map(\.machine))
    return own
      + targets.filter { !blamed.contains($0) }.compactMap { quorumProblem(of: $0, isForced: isForced) }
  }
}
