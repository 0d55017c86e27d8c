import KubeObject
import Testing

@testable import Doctor

@Suite struct NodeLossTests {
  private func observe(_ field: String, _ key: String, _ value: String) -> NodeFacts {
    var node: JSONValue = ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
    node.set("status", "nodeInfo", "bootID", to: "now")
    node.set("metadata", "name", to: "a")
    node.set("metadata", field, key, to: .string(value))
    return NodeFacts(ownName: "a", nodes: [node].compactMap { NodeFacts.Node($0) })
  }

  @Test(arguments: [("", false), ("1 earlier 15", false), ("1 now 15", true)])
  func `an enabled watchdog needs a promise for this boot`(promise: String, counts: Bool) {
    var facts = observe("annotations", "tern.dev/fencing-promise", promise)
    #expect(facts.findings.faults.isEmpty)

    facts.isWatchdogEnabled = true

    #expect(facts.findings.faults == (counts ? [] : ["warning fencing"]))
  }

  @Test func `a node that is ready but silent is named`() {
    let findings = observe("labels", "tern.dev/silent", "lost").findings

    #expect(findings.faults == ["warning nodes"])
    #expect(findings.firstFault?.problem.hasSuffix("avoided: a") == true)
  }
}
