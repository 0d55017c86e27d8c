import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import KubeProxy

private let web = "10.96.0.1:80/tcp"
private let draining = "conditions: {ready: false, serving: true, terminating: true}"

@Suite struct RoutingTests {
  @Test func `ready endpoints of all slices are used once each`() throws {
    let harness = try ProxyHarness(
      services: [service()],
      slices: [
        slice("3", "1", "4, conditions: {ready: false}", "5, \(draining)"), slice("2", "3", name: "more"),
      ])
    #expect(harness.routes[web]?.endpoints.numbers == [1, 2, 3])
  }

  @Test func `terminating endpoints serve only when none is ready`() throws {
    let stopped = "2, conditions: {ready: false, serving: false, terminating: true}"
    let harness = try ProxyHarness(services: [service()], slices: [slice("1, \(draining)", stopped)])
    #expect(harness.routes[web]?.endpoints.numbers == [1])
  }

  @Test func `a slice's port must match in name and protocol`() throws {
    let harness = try ProxyHarness(
      services: [service()],
      slices: [
        slice("1", port: "port: 53, protocol: UDP"), slice("2", name: "b", port: "name: other, port: 1"),
      ])
    #expect(harness.routes[web]?.hasEndpointsAnywhere == false)
  }

  @Test(arguments: [
    ("forNodes: [{name: node}], forZones: [{name: there}]", "forNodes: [{name: other}]", [1]),
    (
      "forNodes: [{name: a}], forZones: [{name: there}]", "forNodes: [{name: b}], forZones: [{name: here}]",
      [2]
    ),
    ("forZones: [{name: there}]", "forZones: [{name: elsewhere}]", [1, 2]),
    ("forNodes: [{name: node}], forZones: [{name: here}]", "", [1, 2]),
  ])
  func `hints count if all endpoints have them and one names this place`(
    first: String, second: String, expected: [Int]
  ) throws {
    let harness = try ProxyHarness(
      services: [service()], slices: [slice("1, hints: {\(first)}", "2, hints: {\(second)}")])
    #expect(harness.routes[web]?.endpoints.numbers == expected)
  }

  @Test func `a change of the node's zone moves the traffic`() throws {
    var harness = try ProxyHarness(
      services: [service()],
      slices: [slice("1, hints: {forZones: [{name: here}]}", "2, hints: {forZones: [{name: there}]}")])
    harness.change(
      .put(try object("metadata: {name: node, labels: {topology.kubernetes.io/zone: there}}")), .node)
    #expect(harness.routes[web]?.endpoints.numbers == [2])
  }

  @Test func `the external policy Local drains locally and fails its health check meanwhile`() throws {
    let spec = "type: LoadBalancer, externalTrafficPolicy: Local, healthCheckNodePort: 32000"
    let harness = try ProxyHarness(
      services: [service(port: "port: 80, nodePort: 30000", spec)],
      slices: [slice("1, nodeName: node, \(draining)", "2, nodeName: other")])
    let route = try #require(harness.routes["0.0.0.0:30000/tcp"])
    #expect(route.endpoints.numbers == [1])
    #expect(route.kind == .externalLocal(inside: [Destination(address: try ip("10.244.0.2"), port: 8080)]))
    #expect(harness.proxy.healthChecks.values.map(\.localEndpoints) == [0])
  }

  @Test func `a load balancer in the mode Proxy gets no route, and an allowed node may use the address`()
    throws
  {
    let harness = try ProxyHarness(services: [
      service(
        "web", "type: LoadBalancer, loadBalancerSourceRanges: [' 192.168.0.0/24', 'fd00::/8']",
        status: "{loadBalancer: {ingress: [{ip: 1.1.1.1}, {ip: 2.2.2.2, ipMode: Proxy}, {hostname: a}]}}")
    ])
    #expect(harness.routes.keys.sorted() == ["1.1.1.1:80/tcp", web])
    #expect(harness.routes["1.1.1.1:80/tcp"]?.sourceRanges.map(\.text) == ["192.168.0.0/24", "1.1.1.1/32"])
  }

  @Test func `an external IP cannot take a cluster IP, and gets it when that is free`() throws {
    var harness = try ProxyHarness(
      services: [service(), service("a", number: 2, "externalIPs: [10.96.0.1, 10.96.0.1]")],
      slices: [slice("1"), slice("2", of: "a")])
    #expect(harness.routes[web]?.endpoints.numbers == [1])
    harness.change(.remove(try service()), .services)
    #expect(harness.routes[web]?.endpoints.numbers == [2])
  }

  @Test func `an external IP cannot take the address of a load balancer`() throws {
    let harness = try ProxyHarness(
      services: [
        service(status: "{loadBalancer: {ingress: [{ip: 192.0.2.1}]}}"),
        service("a", number: 2, "externalIPs: [192.0.2.1]"),
      ], slices: [slice("1"), slice("2", of: "a")])
    #expect(harness.routes["192.0.2.1:80/tcp"]?.endpoints.numbers == [1])
  }

  @Test func `source ranges guard the node port on a load balancer's address that is not the Node's`() throws
  {
    let guarded = try service(
      port: "port: 80, nodePort: 30000", "loadBalancerSourceRanges: [10.0.0.0/8]",
      status: "{loadBalancer: {ingress: [{ip: 192.0.2.1}, {ip: 192.168.0.1}]}}")
    let harness = try ProxyHarness(services: [guarded], slices: [slice("1")])
    #expect(harness.routes["192.0.2.1:30000/tcp"]?.sourceRanges.map(\.text) == ["10.0.0.0/8"])
    #expect(harness.routes["192.168.0.1:30000/tcp"] == nil)
    #expect(harness.routes["0.0.0.0:30000/tcp"]?.sourceRanges == [])
  }

  @Test(arguments: [
    "{clusterIP: None, ports: [{port: 80}]}",
    "{type: ExternalName, clusterIP: 10.96.0.1, ports: [{port: 80}]}",
    "{clusterIP: '10.96.0.1 } flush ruleset', ports: [{port: 80}]}",
    "{clusterIP: 0.0.0.0, ports: [{port: 80}]}",
    "{clusterIP: 10.96.0.1, ports: [{port: 65536}, {port: -1}, {port: 80, protocol: ICMP}]}",
  ])
  func `what cannot be proxied gets no route`(spec: String) throws {
    #expect(try ProxyHarness(services: [object("{metadata: {name: web}, spec: \(spec)}")]).routes.isEmpty)
  }

  @Test func `a slice follows its label to another Service`() throws {
    var harness = try ProxyHarness(services: [service(), service("a", number: 2)], slices: [slice("1")])
    harness.change(.put(try slice("1", of: "a", name: "web")), .slices)
    #expect(harness.routes[web]?.endpoints == [])
    #expect(harness.routes["10.96.0.2:80/tcp"]?.endpoints.numbers == [1])
  }

  @Test(arguments: [("192.0.2.7", 8472, true), ("192.0.2.7", 53, false), ("10.244.2.7", 8472, false)])
  func `user space knows the tunnel by its port outside the pod network`(
    address: String, port: Int, isTunnel: Bool
  ) throws {
    let layout = NetworkLayout(podRanges: [try #require(CIDR("10.244.0.0/16"))])

    #expect(layout.mayBeTunnel(Destination(address: try ip(address), port: UInt16(port))) == isTunnel)
  }

  @Test func `user space keeps a client's endpoint until the affinity expires`() throws {
    let spec = "sessionAffinity: ClientIP, sessionAffinityConfig: {clientIP: {timeoutSeconds: 10}}"
    let route = try #require(
      ProxyHarness(services: [service("web", spec)], slices: [slice("1", "2")]).routes[web])
    let client = try ip("10.0.0.1")
    var picker = EndpointPicker()
    picker.bind(client, to: route.endpoints[1], of: route, at: .zero)
    let choices = [9, 10].map {
      picker.choose(route, client: client, isInside: true, turn: 0, at: .seconds($0))
    }
    #expect(choices == [.endpoints(route.endpoints.reversed()), .endpoints(route.endpoints)])
  }
}
