import MachineState
import Testing

@testable import Doctor

@Suite struct DrainedNodeTests {
  @Test func `a drained machine that is off is reported as drained, and not as broken`() {
    let off = NodeFacts.Node(name: "b", unreadiness: "it is silent", drain: .drained)

    let findings = NodeFacts(ownName: "a", nodes: [NodeFacts.Node(name: "a"), off]).findings

    #expect(findings.faults == ["warning drain"])
    #expect(findings.map(\.problem).contains("1 of 2 are ready"))
  }
}
