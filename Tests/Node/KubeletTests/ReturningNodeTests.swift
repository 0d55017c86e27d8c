import InMemoryCluster
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite struct ReturningNodeTests {
  @Test(
    "given a Node that a list lacks, then it is registered again, unless its deletion was seen",
    arguments: [false, true])
  func loss(wasDeleted: Bool) throws {
    let node = try RealNode()
    let uid = try node.node().uid

    // The host of this test passes on no deletion.
    try node.cluster.delete(Node.self, "node-1")
    node.machine.inbox = (wasDeleted ? [.node(nil)] : []) + [.nodeNotListed]
    try node.advance(2000)

    #expect(node.cluster.list(Node.self).map { $0.uid != uid } == (wasDeleted ? [] : [true]))
  }

  @Test("given a pod with an address of the Node's former range, then it alone gets a new sandbox, once")
  func formerRange() throws {
    let node = try RealNode()
    try node.add()
    try node.add("other")
    let (stale, other) = (try node.pod().status.podIP, try node.pod("other").status.podIP)

    _ = try node.cluster.update(Node.self, "node-1") {
      ($0.spec.podCIDR, $0.spec.podCIDRs) = ("\(other)/32", ["\(other)/32"])
      $0.metadata.annotations["tern.dev/stale-pod-ips"] = "\(stale),\(other)"
    }
    try node.advance(60)

    #expect(try node.pod().status.podIP != stale && node.main().restartCount == 1 && node.main().ready)
    #expect(try node.pod("other").status.podIP == other && node.main("other").restartCount == 0)
  }
}
