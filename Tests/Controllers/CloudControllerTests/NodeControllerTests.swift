import ControllerRuntime
import HostNetworking
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import CloudController

@Suite struct NodeControllerTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try InMemoryCluster()
    try cluster.startCloud(pool: "")
  }

  private var node: Node { cluster.get(Node.self, "node-1") ?? Node() }

  private var network: String? {
    node.status.conditions.first { $0.type == "NetworkUnavailable" }.map { "\($0.status) \($0.reason)" }
  }

  private func annotate(_ annotation: String) throws {
    try cluster.patch(Node.self, "node-1", "metadata: {annotations: {\(annotation)}}")
    try cluster.settle()
  }

  @Test func `a node stays uninitialized until its address is known, and then follows it`() throws {
    try cluster.addNode("node-1")
    try cluster.patch(
      Node.self, "node-1",
      "spec: {taints: [{key: \(ExternalCloud.uninitializedTaint), effect: NoSchedule}]}")
    try cluster.settle()
    #expect(node.spec.taints.count == 1 && cluster.events.map(\.reason).contains("UnknownAddress"))

    try annotate("alpha.kubernetes.io/provided-node-ip: '192.0.2.1,2001:db8::1'")
    #expect(node.spec.taints.isEmpty && node.spec.providerID == "tern://node-1")
    #expect(node.status.addresses.map(\.address) == ["192.0.2.1", "2001:db8::1", "node-1"])

    try annotate("alpha.kubernetes.io/provided-node-ip: 192.0.2.9")
    #expect(node.status.addresses.map(\.address) == ["192.0.2.9", "node-1"])
  }

  @Test func `nodes of others, and Services without a pool, are left alone`() throws {
    try cluster.addNode("node-1")
    try cluster.addService("web")

    try cluster.setReady("node-1", "Unknown")

    #expect(cluster.takeWrites() == [])
  }

  @Test func `the network is available once the node has set up its range`() throws {
    try cluster.addHost(1)
    try annotate("tern.dev/configured-pod-cidrs: ''")
    #expect(network == "True NoRouteCreated")

    try annotate("tern.dev/configured-pod-cidrs: 10.244.1.0/24")

    #expect(network == "False RouteCreated" && node.annotations["tern.dev/route-via"] == "192.0.2.1")
  }

  @Test func `the state of the machine counts only while the node is not ready`() throws {
    try cluster.addHost(1)
    try annotate("tern.dev/machine-state: shut-down")
    #expect(node.spec.taints.isEmpty)

    try cluster.setReady("node-1", "Unknown")
    #expect(node.spec.taints.map(\.key) == [CloudNodeLifecycleController.shutdownTaint])
    try cluster.setReady("node-1", "True")
    try annotate("tern.dev/machine-state: removed")
    #expect(node.name == "node-1" && node.spec.taints.isEmpty)

    try cluster.setReady("node-1", "Unknown")
    #expect(cluster.list(Node.self).isEmpty)
  }

  @Test(arguments: [(true, "", ""), (false, "\(ExternalCloud.label): 'true'", ""), (false, "", "fake://1")])
  func `a node of another cloud stays uninitialized`(isExternal: Bool, label: String, id: String) throws {
    let cluster = try InMemoryCluster()
    let reconcilers = CloudControllerSet.all(
      LinuxHostProvider(pool: try AddressPool("")), hasExternalProvider: isExternal)
    _ = cluster.start("cloud", as: .cloudControllerManager) {
      ControllerManager(reconcilers: reconcilers, seed: 1)
    }
    try cluster.addHost(1)

    try cluster.patch(
      Node.self, "node-1",
      """
      metadata: {labels: {\(label)}}
      spec: {providerID: '\(id)', taints: [{key: \(ExternalCloud.uninitializedTaint), effect: NoSchedule}]}
      """)
    try cluster.settle()

    let spec = try #require(cluster.get(Node.self, "node-1")).spec
    #expect(spec.providerID == id && spec.taints.count == 1)
  }
}
