import ControllerRuntime
import KubeObject
import NFTables
import Testing

@testable import KubeProxy

@Suite struct ProgramPortsTests {
  private var harness: ProxyHarness

  /// The Service asks for the ports 80 and 81, and was given the first.
  init() throws {
    let status = """
      {conditions: [{type: tern.dev/AddressHeld, reason: NodeAddresses}], \
      loadBalancer: {ingress: [{ip: 192.168.0.2, ipMode: Proxy, ports: [{port: 80, protocol: TCP}]}]}}
      """
    harness = try ProxyHarness(
      services: [service(port: "port: 80}, {name: b, port: 81", "type: LoadBalancer", status: status)],
      slices: [slice("1")])
  }

  private var served: [String] { harness.routes.keys.filter { $0.hasPrefix("192.") } }

  private mutating func listen(on addresses: String..., at seconds: Int = 0) throws {
    let sockets = try addresses.map { Frontend(address: try ip($0), transport: .tcp, port: 80) }
    harness.proxy.observe(listeners: sockets, at: .seconds(seconds))
    harness.settle()
  }

  @Test mutating func `a node serves given ports on its own address, once it knows its programs`() throws {
    #expect(served == [])

    try listen(on: "127.0.0.1")

    #expect(served == ["192.168.0.1:80/tcp"])
    #expect(harness.elements.count { $0.set == "shared-ports-ipv4" } == 1)
  }

  @Test(arguments: ["0.0.0.0", "::", "192.168.0.1"])
  mutating func `a later program takes its port, and keeps it through a restart`(address: String) throws {
    try listen()

    try listen(on: address, at: 2)
    try listen(at: 10)
    #expect(served == [])

    try listen(at: 40)
    #expect(served.count == 1)
  }
}
