import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

struct NodeRegistrationTests {
  @Test func `a status whose Node was tainted meanwhile is in conflict, not forbidden`() throws {
    let node = try RealNode(as: .node("node-1"))
    let kubelet = try #require(node.cluster.process("kubelet"))
    try node.advance(5)
    var codes: Set<Int> = []
    node.cluster.onRequest = { if let failure = $0.failure { codes.insert(failure.code) } }
    kubelet.delayWatches(by: .seconds(2), for: .seconds(1))
    try node.cluster.patch(Node.self, "node-1", "spec: {taints: [{key: a, effect: NoSchedule}]}")

    node.machine.inbox.append(.runtimeStatus(RuntimeStatus(name: "scripted", version: "2")))
    kubelet.wake()
    try node.advance(5)

    #expect(codes == [409])
    #expect(try node.node().status.nodeInfo.containerRuntimeVersion == "scripted://2")
  }

  @Test func `each change of readiness that the kubelet reports makes one Event`() throws {
    let node = try RealNode()
    node.machine.status.networkProblem = "no plugin"
    try node.deliver(.runtimeStatus(node.machine.status))
    try node.restart()
    #expect(node.machine.events.map(\.message) == ["Node node-1 status is now: NodeNotReady"])

    node.machine.status.networkProblem = nil
    try node.deliver(.runtimeStatus(node.machine.status))
    #expect(node.reasons == ["NodeNotReady", "NodeReady"])

    try node.cluster.patch(
      Node.self, "node-1", subresource: "status", "status: {conditions: [{type: Ready, status: Unknown}]}")
    try node.advance(1)
    #expect(node.reasons == ["NodeNotReady", "NodeReady", "NodeReady"])
  }

  @Test func `a cordon and the end of a pressure each make an Event`() throws {
    let node = try RealNode()

    try node.cluster.patch(Node.self, "node-1", "spec: {unschedulable: true}")
    try node.cluster.patch(
      Node.self, "node-1", subresource: "status",
      "status: {conditions: [{type: DiskPressure, status: Unknown, reason: NodeStatusUnknown}]}")
    try node.advance(1)

    #expect(node.reasons.prefix(2) == ["NodeNotSchedulable", "NodeHasNoDiskPressure"])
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
