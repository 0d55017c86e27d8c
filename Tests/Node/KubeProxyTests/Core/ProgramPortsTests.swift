import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

@Suite struct ProgramPortsTests {
  private var harness: ProxyHarness
  private var reservations = PortReservations()

  init() throws { harness = try ProxyHarness(services: [Self.balancer()], slices: [slice("1")]) }

  /// The Service asks for the ports 80 and 81, and was given the first.
  private static func balancer(_ transport: String = "TCP") throws -> PackedObject {
    let port = "port: 80, protocol: \(transport)"
    let status = """
      {conditions: [{type: tern.dev/AddressHeld, reason: NodeAddresses}], \
      loadBalancer: {ingress: [{ip: 192.168.0.2, ipMode: Proxy, ports: [{\(port)}]}]}}
      """
    return try service(port: port + "}, {name: b, port: 81", "type: LoadBalancer", status: status)
  }

  private var served: [String] { harness.routes.keys.filter { $0.hasPrefix("192.") } }

  private mutating func listen(on addresses: String..., at seconds: Int = 0) throws {
    let sockets = try addresses.map { Frontend(address: try ip($0), transport: .tcp, port: 80) }
    reservations.observe(programs: sockets, pods: [], at: .seconds(seconds))
    harness.proxy.observe(programSockets: reservations.sockets)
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

  @Test mutating func `a reserved port is withheld until its reservation ends`() throws {
    let socket = Frontend(address: try ip("::"), transport: .tcp, port: 80)

    harness.proxy.observe(programSockets: [socket])
    harness.settle()
    #expect(served == [])

    try listen(at: 2)
    #expect(served.count == 1)
  }

  @Test mutating func `sockets are listed often only for a Service, which waits for a new list`() throws {
    try listen()

    let stop = harness.change(.put(try service(port: "port: 80}, {name: b, port: 81")), .services)
    let start = harness.change(.put(try Self.balancer()), .services)
    #expect(stop?.followsListeners == false && start?.followsListeners == true)
    #expect(served == [])

    try listen(at: 100)
    #expect(served == ["192.168.0.1:80/tcp"])
  }

  @Test mutating func `the port of the tunnel is withheld although nothing listens`() throws {
    try listen()
    harness.change(.put(try Self.balancer("UDP")), .services)
    #expect(served == ["192.168.0.1:80/udp"])
    let node = try object(
      """
      metadata: {name: node, labels: {topology.kubernetes.io/zone: here}, annotations: {tern.dev/vxlan-port: '80'}}
      status: {addresses: [{type: InternalIP, address: 192.168.0.1}]}
      """)

    harness.change(.put(node), .node)

    #expect(served == [])
  }
}
