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
}
