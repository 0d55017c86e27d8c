import KubeObject
import MachineMembership
import MemberHealth
import Testing

@testable import Doctor

private let now = Timestamp(seconds: 1_800_000_000)

private func days(_ count: Int64) -> Timestamp { now.adding(seconds: count * 86400) }

@Suite struct ServiceFactsTests {
  @Test(arguments: [(false, ["node"], "is not running"), (true, ["scheduler"], "not its scheduler")])
  func `a stopped service or role is an error`(isActive: Bool, stopped: [String], text: String) {
    let findings = ServiceFacts(now: now, isActive: isActive, stoppedRoles: stopped).findings

    #expect(findings.faults == ["error service"])
    #expect(findings[0].problem.hasSuffix(text))
  }

  @Test(arguments: [(100, []), (1023, ["error service"])] as [(Int, [String])])
  func `a role at its limit of open files is named`(count: Int, faults: [String]) throws {
    let limits = "Max processes   50   60   processes\nMax open files   1024   4096   files\n"
    let files = try #require(ServiceFacts.OpenFiles(role: "master", count: count, limits: limits))

    #expect(ServiceFacts(now: now, isActive: true, openFiles: [files]).findings.faults == faults)
  }

  @Test func `a service whose state is unknown is not reported as stopped`() {
    let findings = ServiceFacts(now: now, isActive: nil).findings

    #expect(findings.map(\.severity) == [.warning])
  }

  @Test(
    arguments: [
      (200, 80, []), (119, -1, []), (50, -70, ["warning"]), (-1, -121, ["error"]), (3000, nil, []),
      (100, nil, ["warning"]),
    ] as [(Int64, Int64?, [String])])
  func `a certificate is named when its renewal is overdue`(
    expires: Int64, renews: Int64?, severities: [String]
  ) {
    let certificate = ServiceFacts.Certificate(
      file: "a.crt", expires: days(expires), renews: renews.map(days))

    let findings = ServiceFacts(now: now, isActive: true, certificates: [certificate]).findings

    #expect(findings.faults == severities.map { $0 + " certificates" })
  }
}

@Suite struct StoreFactsTests {
  private var facts = StoreFacts(
    now: now, view: .sample, backup: .made(days(-1)),
    snapshots: .init(directory: "/s", interval: .seconds(3600), dates: [now.adding(seconds: -3700)]))

  @Test func `three masters with a backup pass`() {
    #expect(facts.findings.faults == [])
    #expect(facts.findings[0].problem == "3 masters tolerate 1 failure")
  }

  @Test mutating func `a silent member is named with what is left`() {
    facts.view.members[1].responds = false

    #expect(facts.findings.firstFault?.problem == "no response from b, so the store now tolerates no failure")
  }

  @Test mutating func `an unfinished rotation comes with its command`() {
    facts.rotationCommand = "tern certs rotate store"

    #expect(facts.findings.faults == ["warning certificates"])
    #expect(facts.findings.firstFault?.remedy.hasSuffix("\ntern certs rotate store") == true)
  }

  @Test mutating func `a learner does not count as the third master`() {
    facts.view.members[2].isLearner = true

    #expect(facts.findings.faults == ["warning quorum", "warning quorum"])
  }

  @Test mutating func `an alarm is named once, beside an old backup and an old snapshot`() {
    for index in facts.view.members.indices {
      facts.view.members[index].alarms = ReportedAlarm.all(in: ["alarm:NOSPACE"])
    }
    facts.backup = .made(days(-8))
    facts.snapshots?.dates = [days(-1)]

    #expect(facts.findings.faults == ["error alarms", "warning backup", "warning snapshot"])
  }
}

@Suite struct NodeFactsTests {
  private var facts = NodeFacts(
    ownName: "a", nodes: ["a", "b"].map { .init(name: $0, running: "1", installed: "1") })

  @Test(arguments: [(0, "error nodes"), (1, "warning nodes")])
  mutating func `only the machine's own node is its error`(index: Int, fault: String) {
    facts.nodes[index].unreadiness = "no pod network"

    #expect(facts.findings.faults == [fault])
  }

  @Test(
    arguments: [("1", "1", []), ("1", "2", ["warning"]), ("2", "2", ["warning"]), ("1", nil, ["error"])]
      as [(String, String?, [String])])
  mutating func `an upgrade that is not finished is named`(
    running: String, installed: String?, severities: [String]
  ) {
    (facts.nodes[1].running, facts.nodes[1].installed) = (running, installed)

    #expect(facts.findings.faults == severities.map { $0 + " versions" })
  }

  @Test func `a machine cannot hide behind the label of simulated nodes`() {
    let metadata: JSONValue = [
      "labels": ["tern.dev/simulated": "true"], "annotations": ["tern.dev/running-version": "1"],
    ]

    #expect(NodeFacts.Node(["metadata": metadata])?.running == "1")
  }

  @Test func `a simulated node is no machine`() {
    #expect(NodeFacts.Node(["metadata": ["labels": ["tern.dev/simulated": "true"]]]) == nil)
  }
}
