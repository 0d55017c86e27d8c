import KubeObject
import Testing

@testable import Doctor

@Suite struct CloudNodeTests {
  private func node(_ name: String) -> JSONValue {
    var node: JSONValue = ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
    node.set("metadata", "name", to: .string(name))
    return node
  }

  @Test func `a node without an internal address is checked at its external one`() {
    var object = node("a")
    object.set("status", "addresses", to: [["type": "ExternalIP", "address": "203.0.113.1"]])

    #expect(NodeFacts.Node(object)?.address?.text == "203.0.113.1")
  }

  @Test func `a node that lacks the cloud provider of the others is named`() {
    var (external, identified) = (node("a"), node("b"))
    external.set("metadata", "labels", "tern.dev/external-cloud-provider", to: "true")
    identified.set("spec", "providerID", to: "fake://2")

    let nodes = [external, identified, node("c")].compactMap { NodeFacts.Node($0) }
    let findings = NodeFacts(ownName: "a", nodes: nodes).findings

    #expect(findings.faults == ["warning cloud"])
    #expect(findings.firstFault?.problem.hasSuffix("nodes: c") == true)
  }
}
