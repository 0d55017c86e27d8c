internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import MachineUpgrade

/// Follows the Nodes during `tern shutdown`, and says what to write on them.
///
/// Any new ticket counts, whoever has asked for it. So commands on several masters do not get in each other's way.
struct ShutdownPlan {
  struct Write: Sendable, Equatable {
    var name: String
    var annotations: [String: String?]
  }

  private let masters: Set<String>
  private let reportRequest: String
  private var nodes: [Node] = []
  /// The ticket that each machine had at the first look, which may be old.
  private var oldTickets: [String: String] = [:]
  /// The boot in which each machine has accepted a request.
  private var accepted: [String: String] = [:]

  /// The boot in which a machine had stopped at the first look. That may be from the shutdown before this one.
  private var stoppedBefore: [String: String] = [:]
  /// The present boot of the machine that runs the command, by its name.
  private let knownBoots: [String: String]

  init(masters: Set<String>, reportRequest: String, knownBoots: [String: String] = [:]) {
    (self.masters, self.reportRequest, self.knownBoots) = (masters, reportRequest, knownBoots)
  }

  mutating func observe(_ current: [Node]) {
    nodes = current.sorted { (isMaster($0) ? 1 : 0, $0.name) < (isMaster($1) ? 1 : 0, $1.name) }
    for node in nodes {
      let report = node.powerReport
      if oldTickets[node.name] == nil {
        oldTickets[node.name] = report?.ticket ?? ""
        if report?.progress == .stopped { stoppedBefore[node.name] = report?.boot }
      }
      if report?.progress == .stopping || report?.progress == .stopped { accepted[node.name] = report?.boot }
    }
  }

  private func isMaster(_ node: Node) -> Bool { masters.contains(node.name) }

  private func state(of node: Node) -> ShutdownReport.State {
    if let report = node.powerReport {
      if let boot = knownBoots[node.name], boot != report.boot { return .silent }
      if report.progress == .stopping { return .stopping }
      if report.progress == .stopped { return .stopped }
      if accepted[node.name] == report.boot { return .failed }
      if report.progress == nil, !report.ticket.isEmpty, report.ticket != oldTickets[node.name] {
        return report.failure == nil ? .ready : .failed
      }
    }
    let upgrade = UpgradeAnnotations(node: node.json)
    return upgrade.running == nil || upgrade.reportResponse == reportRequest ? .earlierRelease : .silent
  }

  var entries: [ShutdownReport.Entry] {
    let found = nodes.map {
      ShutdownReport.Entry(name: $0.name, kind: isMaster($0) ? "master" : "node", state: state(of: $0))
    }
    let unseen = masters.subtracting(nodes.map(\.name)).sorted()
    return found + unseen.map { ShutdownReport.Entry(name: $0, kind: "master", state: .silent) }
  }

  /// Asks for tickets. With `holdsPods` it also marks each Node, even a dead one, so that its pods wait for it.
  func announcements(holdsPods: Bool) -> [Write] {
    nodes.map { node in
      var annotations = UpgradeAnnotations.requestingReport(reportRequest)
      if holdsPods { annotations[PowerKey.shutdown] = node.powerReport?.boot ?? node.status.nodeInfo.bootID }
      return Write(name: node.name, annotations: annotations)
    }
  }

  /// Whether a machine that may be up has not responded yet.
  var awaitsResponses: Bool {
    nodes.contains { node in
      // Just after a boot, a Node may still be lost, or unreachable.
      if let boot = stoppedBefore[node.name], boot == node.powerReport?.boot { return true }
      return state(of: node) == .silent && !node.isOutOfContact
    }
  }

  /// For the nodes or the masters that are ready, and have no request with their present ticket.
  func requests(in turn: PowerRequest.Turn, seconds: Int) -> [Write] {
    nodes.compactMap { node in
      guard isMaster(node) == (turn == .last), state(of: node) == .ready, let report = node.powerReport,
        node.powerRequest?.ticket != report.ticket
      else { return nil }
      let request = PowerRequest(.powerOff(turn, seconds: seconds), answering: report)
      return Write(
        name: node.name, annotations: [PowerKey.request: request.text, PowerKey.shutdown: report.boot])
    }
  }

  /// Whether nothing is left to ask for or to watch.
  var isFinished: Bool {
    !nodes.contains { [.ready, .stopping].contains(state(of: $0)) && !$0.isOutOfContact }
  }
}
