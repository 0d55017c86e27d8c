import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

struct NodeRegistrationTests {
  @Test func `a machine that replaces another is ready at once, and gets its address when that is free`()
    throws
  {
    let cluster = try InMemoryCluster(seed: 1)
    try cluster.addNode("old")
    try cluster.update(Node.self, "old", subresource: "status") {
      $0.status.addresses = [.with { ($0.type, $0.address) = ("InternalIP", "192.0.2.1") }]
    }
    try cluster.settle()

    let node = try RealNode(as: .node("node-1"), in: cluster)
    try node.advance(60)
    #expect(try node.condition("Ready") == .true)
    #expect(try node.node().status.addresses.isEmpty)

    try cluster.update(Node.self, "old", subresource: "status") { $0.status.conditions[0].status = .unknown }
    try node.advance(6)
    #expect(try node.node().status.addresses.map(\.address) == ["192.0.2.1", "node-1"])
  }
}
