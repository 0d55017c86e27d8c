import FoundationEssentials
import HostNetworking
import KubeObject
import KubeTypes
import MachineState
import MachineUpgrade
import Testing

@testable import MachineMaintenance
@testable import MachineMembership

/// A ready Node whose machine has responded to the report request `r`.
func poweredNode(_ name: String, change: (inout PowerReport) -> Void = { _ in }) -> Node {
  var report = PowerReport(boot: "b1")
  (report.response, report.ticket) = ("r", "t")
  change(&report)
  var json: JSONValue = ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
  json.set("status", "nodeInfo", "bootID", to: "b1")
  json.set("metadata", "name", to: .string(name))
  json.set("metadata", "annotations", to: ["tern.dev/running-version": "1", "tern.dev/report-response": "r"])
  json.set("metadata", "annotations", PowerKey.report, to: .string(report.text))
  return Node(json)
}

/// The node n1 comes first.
private func healthy(masters count: Int) -> RebootFacts {
  let masters = (1...count).map {
    ClusterSettings.Master(name: "m\($0)", address: IPAddress("10.0.0.1\($0)")!)
  }
  let view = MembershipView(
    members: masters.map { .init(id: 0, name: $0.name) },
    settings: ClusterSettings(name: "c", masters: masters))
  return RebootFacts(
    nodes: (["n1"] + masters.map(\.name)).map { poweredNode($0) }, masters: view, asked: ["r"])
}

private func round(of names: String...) -> RebootRound {
  RebootRound(
    names: [], entries: names.map { .init(name: $0, isMaster: $0.hasPrefix("m"), boot: "b1") })
}

@Suite struct RebootFactsTests {
  private var facts = healthy(masters: 3)

  @Test func `nodes go first, then the leader among the other masters, and this master last`() {
    var all = round(of: "m1", "m2", "m3", "n1", "n2")
    #expect(all.ordered(own: "m1", leader: "m2").map(\.name) == ["n1", "n2", "m3", "m2", "m1"])

    all.update("n2") { $0.state = .done }
    all.update("m2") { $0.state = .draining }

    #expect(all.ordered(own: "m1", leader: "m2").map(\.name) == ["n2", "m2", "n1", "m3", "m1"])
  }

  @Test mutating func `an earlier release is told from a machine that is silent`() {
    #expect(facts.problem(of: "n1") == nil)

    facts.nodes[0] = poweredNode("n1") { $0.response = "before its downgrade" }
    #expect(facts.problem(of: "n1")?.kind == .earlierRelease)
    facts.asked = ["r2"]
    #expect(facts.problem(of: "n1")?.kind == .silent)
  }

  @Test mutating func `a machine is not back while its Node has the status of the boot before`() {
    facts.nodes[0] = poweredNode("n1") { $0.boot = "b2" }
    #expect(facts.hasRebooted(round(of: "n1").entries[0]) && facts.problem(of: "n1")?.kind == .unhealthy)

    facts.nodes[0].status.nodeInfo.bootID = "b2"

    #expect(facts.problem(of: "n1") == nil)
  }

  @Test mutating func `a drained master needs its member, and no API server`() {
    facts.masters.drained = ["m1"]
    facts.masters.members[0].health.apiServerProblem = "refused"
    #expect(facts.problem(of: "m1") == nil && facts.quorumProblem(of: "m1", isForced: false) == nil)

    facts.masters.members[0].health.memberProblem = "its disk is full"

    #expect(facts.problem(of: "m1")?.kind == .unhealthy)
  }

  @Test(arguments: 1...5)
  func `force excuses too few masters, and never one that is missing`(count: Int) {
    var facts = healthy(masters: count)
    #expect(facts.quorumProblem(of: "m1", isForced: false)?.kind == (count < 3 ? .tooFewMasters : nil))
    #expect(facts.quorumProblem(of: "m1", isForced: true) == nil)
    guard count > 1 else { return }

    facts.masters.members[1].downFor = .zero

    #expect(facts.quorumProblem(of: "m1", isForced: true)?.kind == (count < 5 ? .quorum : nil))
  }

  @Test(arguments: ["m1", "m2"])
  func `force excuses one master beside an arbiter`(name: String) {
    var facts = healthy(masters: 2)
    facts.masters.settings.masters[1].isArbiter = true

    #expect(facts.quorumProblem(of: name, isForced: false)?.kind == .tooFewMasters)
    #expect(facts.quorumProblem(of: name, isForced: true) == nil)
  }

  @Test mutating func `the failure of a machine that is done stops the round, unless it is skipped`() {
    var all = round(of: "n1", "m1")
    all.update("n1") { $0.state = .done }
    facts.nodes[0].metadata.labels[NodeSilence.label] = "lost"
    #expect(facts.problems(rebooting: ["m1"], in: all, isForced: true).map(\.machine) == ["n1"])

    all.update("n1") { $0.state = .skipped }

    #expect(facts.problems(rebooting: ["m1"], in: all, isForced: false) == [])
  }

  @Test func `a stored round stays readable`() throws {
    let text = """
      {"names":["m1"],"entries":[{"name":"m1","isMaster":true,"boot":"b","state":"rebooting",\
      "returnsAlone":true,"use":{"isCordoned":true,"drain":"drained","hasStoppedServers":true}}]}
      """

    let stored = try JSONDecoder().decode(RebootRound.self, from: Data(text.utf8))

    #expect(stored.command == "tern reboot m1" && !stored.isFinished)
    #expect(stored["m1"]?.use == .init(isCordoned: true, drain: "drained", hasStoppedServers: true))
  }
}
