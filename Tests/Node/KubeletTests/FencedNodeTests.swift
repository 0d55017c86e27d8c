import HostNetworking
import InMemoryCluster
import KubeObject
import KubeTypes
import Kubelet
import SelfFencing
import Testing

@Suite struct FencedNodeTests {
  @Test func `a node with a promise starts no pod before its Node has the new boot ID`() {
    var (gate, node) = (BootGate(bootID: "new"), Node())
    #expect(!gate.mayStart(Pod()))

    node.metadata.annotations[FencingKey.promise] = "any"
    gate.observe(node)
    #expect(!gate.mayStart(Pod()))

    node.status.nodeInfo.bootID = "new"
    gate.observe(node)
    #expect(gate.mayStart(Pod()))
  }

  @Test func `a fenced node starts no evicted pod, and reports its boot when they are gone`() throws {
    var former = try RealNode().node()
    former.metadata = ObjectMeta.with { $0.name = "node-1" }
    former.status.nodeInfo.bootID = "old"
    former.spec.taints = [
      Taint.with {
        ($0.key, $0.value, $0.effect) = ("node.kubernetes.io/out-of-service", "watchdog-old", .noExecute)
      }
    ]
    let node = try RealNode { description, _ in description.info.bootID = "new" }
    try node.add()
    try node.add("driver", spec: "tolerations: [{operator: Exists}]")
    let (web, driver) = (try node.pod().uid, try node.pod("driver").uid)

    try node.restart {
      node.machine.runtime.pods = [:]
      try node.cluster.delete(Node.self, "node-1")
      try node.cluster.apply(former.json.text)
    }
    try node.advance(30)

    let mounted = node.machine.calls.filter { $0.name == "setUpVolumes" }.map(\.podUID)
    #expect(mounted.contains(driver) && !mounted.contains(web))
    #expect(try node.node().status.nodeInfo.bootID == "old")

    try node.cluster.delete(Pod.self, "web")
    try node.advance(30)
    #expect(try node.node().status.nodeInfo.bootID == "new")
  }
}
