import KubeObject
import MachineMembership
import MachineState
import Testing

@testable import Doctor

@Suite struct DrainedNodeTests {
  @Test func `a drained master that is off is an error only without a quorum`() {
    var facts = StoreFacts(now: Timestamp(seconds: 0), view: .sample)
    (facts.view.members[1].responds, facts.view.drained) = (false, ["b"])

    #expect(facts.findings.faults == ["warning quorum"])
    #expect(facts.findings[0].problem == "b is drained and off, so the store now tolerates no failure")

    facts.view.hasQuorum = false
    #expect(facts.findings.faults == ["error quorum"])
  }

  @Test func `a drained machine that is off is reported as drained, and not as broken`() {
    let off = NodeFacts.Node(name: "b", unreadiness: "it is silent", drain: .drained)

    let findings = NodeFacts(ownName: "a", nodes: [NodeFacts.Node(name: "a"), off]).findings

    #expect(findings.faults == ["warning drain"])
    #expect(findings.map(\.problem).contains("1 of 2 are ready"))
  }
}
