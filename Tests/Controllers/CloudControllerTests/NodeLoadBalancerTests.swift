import CloudController
import ControllerRuntime
import HostNetworking
import InMemoryCluster
import KubeClient
import KubeObject
import KubeTypes
import Testing

@Suite struct NodeLoadBalancerTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try InMemoryCluster()
    for number in 1...2 { try cluster.addHost(number) }
    let reconcilers = CloudControllerSet.all(
      LinuxHostProvider(pool: try AddressPool(""), usesNodeAddresses: true))
    _ = cluster.start("nodes", as: .cloudControllerManager) {
      ControllerManager(reconcilers: reconcilers, seed: 1)
    }
    try cluster.addService("web")
    try cluster.settle()
  }

  private func service(_ name: String) -> Service { cluster.get(Service.self, name) ?? Service() }
  private func ports(_ name: String) -> [Int] { service(name).sharedPorts.map(\.port) }
  private var addresses: [String] { service("web").loadBalancerAddresses.map(\.text) }
  private func hasWarning(_ text: String) -> Bool {
    cluster.events.contains { $0.type == .warning && $0.message.contains(text) }
  }

  @Test func `a Service has the addresses of the ready nodes, or else its last ones`() throws {
    #expect(addresses == ["192.0.2.1", "192.0.2.2"] && service("web").addressHolder == nil)

    for node in ["node-1", "node-2"] { try cluster.setReady(node, "False") }

    #expect(addresses == ["192.0.2.2"] && ports("web") == [80])
  }

  @Test func `only public addresses are listed while a ready node has one`() throws {
    let both = "[{type: InternalIP, address: 192.0.2.2}, {type: ExternalIP, address: 203.0.113.2}]"
    try cluster.patch(Node.self, "node-2", subresource: "status", "status: {addresses: \(both)}")
    try cluster.settle()
    #expect(addresses == ["203.0.113.2"])

    try cluster.setReady("node-2", "False")

    #expect(addresses == ["192.0.2.1"])
  }

  @Test func `a port that is given up goes to one of those that wait`() throws {
    for name in ["a", "b"] { try cluster.addService(name) }
    try cluster.settle()
    #expect(ports("a") + ports("b") == [])
    #expect(hasWarning("belongs to the Service default/web"))

    try cluster.delete(Service.self, "web")
    try cluster.settle()

    #expect(ports("a") + ports("b") == [80])
  }

  @Test(arguments: [22, 2379, 6443, 8472, 10250, 30080])
  func `a reserved port is refused, and the Service keeps its others`(port: Int) throws {
    try cluster.patch(Service.self, "web", "spec: {ports: [{name: a, port: 80}, {name: b, port: \(port)}]}")
    try cluster.settle()

    #expect(ports("web") == [80] && hasWarning("port \(port)/TCP"))
  }

  @Test func `a pool takes over, without a node's address`() throws {
    cluster.process("nodes")?.kill()
    try cluster.startCloud(pool: "192.0.2.2-192.0.2.3")
    try cluster.settle()

    #expect(addresses == ["192.0.2.3"] && ports("web") == [])
  }

  @Test func `without a provider the addresses are taken back, and events say why`() throws {
    cluster.process("nodes")?.kill()
    try cluster.startCloud(pool: "")
    try cluster.addService("other", "loadBalancerClass: example.com/x")
    try cluster.advance(by: .seconds(30))

    #expect(addresses == [] && service("web").metadata.finalizers == [])
    #expect(hasWarning("none to give") && hasWarning("example.com/x"))
  }
}
