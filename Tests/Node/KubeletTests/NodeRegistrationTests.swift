import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

struct NodeRegistrationTests {
  @Test(arguments: [("1", false), ("2", true)])
  func `a forbidden write is repeated at once only if the Node has changed`(version: String, isRepeated: Bool)
  {
    var registration = NodeRegistration(NodeDescription(name: "a", address: IPAddress(.v4, 1)))
    var effects = KubeletEffects()
    let time = ComponentTime(now: Timestamp(seconds: 0), uptime: .zero)
    registration.observe(Node.with { ($0.metadata.name, $0.metadata.resourceVersion) = ("a", "1") }, &effects)
    let first = registration.takeRequest(volumesInUse: [], at: time)

    registration.observe(registration.node?.with { $0.metadata.resourceVersion = version }, &effects)
    registration.receive(
      .failure(APIStatus(code: 403, reason: "Forbidden", message: "")), at: .zero, &effects)

    let second = registration.takeRequest(volumesInUse: [], at: time)
    #expect(first != nil && (second != nil) == isRepeated)
    #expect(effects.logs.isEmpty == isRepeated)
  }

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
