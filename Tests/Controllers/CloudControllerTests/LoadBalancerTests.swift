import ControllerRuntime
import HostNetworking
import InMemoryCluster
import KubeClient
import KubeObject
import KubeTypes
import Testing

@testable import CloudController

@Suite struct LoadBalancerTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try InMemoryCluster()
    for number in 1...2 { try cluster.addHost(number) }
    // The first address is a node's.
    try cluster.startCloud(pool: "192.0.2.2-192.0.2.4")
  }

  private func service(_ name: String) -> Service { cluster.get(Service.self, name) ?? Service() }
  private func addresses(_ name: String) -> [String] { service(name).loadBalancerAddresses.map(\.text) }
  private var claims: [String] {
    cluster.list(IPAddressObject.self).compactMap(AddressClaim.init).map(\.address.text)
  }

  @Test func `a Service waits for an address until another gives it up`() throws {
    for name in ["a", "b"] { try cluster.addService(name) }
    try cluster.settle()
    try cluster.addService("c")
    try cluster.settle()
    let freed = addresses("a")
    #expect((freed + addresses("b")).sorted() == ["192.0.2.3", "192.0.2.4"] && addresses("c") == [])
    #expect(cluster.events.filter { $0.type == .warning }.map(\.reason) == ["SyncLoadBalancerFailed"])

    try cluster.delete(Service.self, "a")
    try cluster.settle()

    #expect(cluster.get(Service.self, "a") == nil && addresses("c") == freed)
  }

  @Test func `loadBalancerIP is honored if it is free and in the pool`() throws {
    try cluster.addService("a", "loadBalancerIP: 192.0.2.4")
    try cluster.settle()
    try cluster.addService("taken", "loadBalancerIP: 192.0.2.4")
    try cluster.addService("outside", "loadBalancerIP: 192.0.2.99")
    try cluster.settle()
    #expect(
      ["taken", "outside"].map { service($0).status.conditions.first?.reason } == [
        "AddressInUse", "AddressNotInPool",
      ])

    try cluster.update(Service.self, "a") { $0.spec.loadBalancerIP = "192.0.2.3" }
    try cluster.settle()

    #expect(["a", "taken", "outside"].map(addresses) == [["192.0.2.3"], ["192.0.2.4"], []])
  }

  @Test func `no Service gets or keeps the address of the API or of an API server`() throws {
    let cluster = try InMemoryCluster()
    try cluster.addHost(1)
    try cluster.startCloud(pool: "192.0.2.10-192.0.2.12", api: "192.0.2.10")
    try cluster.addService("asks", "loadBalancerIP: 192.0.2.10")
    for name in ["a", "b", "c"] { try cluster.addService(name) }
    func given() throws -> [String] {
      try cluster.settle()
      return cluster.list(Service.self).flatMap(\.loadBalancerAddresses).map(\.text).sorted()
    }
    #expect(try given() == ["192.0.2.11", "192.0.2.12"])

    try cluster.apply(
      """
      {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: kubernetes}, addressType: IPv4,
      endpoints: [{addresses: [192.0.2.11]}]}
      """)

    #expect(try given() == ["192.0.2.12"])
  }

  @Test func `a Service with a class, or of another type, has nothing of ours`() throws {
    try cluster.addService("classy", "loadBalancerClass: example.com/other")
    try cluster.addService("a")
    try cluster.settle()

    try cluster.update(Service.self, "a") { $0.spec.type = "NodePort" }
    try cluster.settle()

    #expect(claims == [])
    #expect(
      ["classy", "a"].map(service).allSatisfy {
        $0.metadata.finalizers.isEmpty && $0.status.conditions.isEmpty
      })
  }

  @Test(arguments: [
    "spec: {unschedulable: true}",
    "spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}",
  ])
  func `an address leaves a cordoned node or a master while there is another`(patch: String) throws {
    try cluster.addService("a")
    try cluster.settle()
    var holders = [service("a").addressHolder]

    for _ in 1...2 {
      try cluster.patch(Node.self, service("a").addressHolder ?? "", patch)
      try cluster.settle()
      holders.append(service("a").addressHolder)
    }

    #expect(!holders.contains(nil) && holders[0] != holders[1] && holders[1] == holders[2])
  }

  @Test(arguments: ["node-1", "node-2"])
  func `an address is held on its own link`(node: String) throws {
    try cluster.addService("a")
    try cluster.settle()

    for name in ["node-1", "node-2"] {
      let network = name == node ? "192.0.2.0/24" : "0.0.0.0/0"
      try cluster.patch(
        Node.self, name,
        "metadata: {annotations: {tern.dev/network-mode: auto, tern.dev/link-networks: \(network)}}")
    }
    try cluster.settle()

    #expect(service("a").addressHolder == node)
  }

  @Test func `a node that can hold nothing takes no address from the others`() throws {
    try cluster.addService("a")
    for (name, network) in [("node-1", "192.0.2.0/24"), ("node-2", "198.51.100.0/24")] {
      try cluster.patch(
        Node.self, name,
        "metadata: {annotations: {tern.dev/network-mode: auto, tern.dev/link-networks: \(network)}}")
    }

    try cluster.setReady("node-1", "False")
    try cluster.settle()

    #expect(service("a").addressHolder == "node-2")
  }

  private func move(_ name: String, to address: String, reporting network: String) throws {
    try cluster.patch(
      Node.self, name,
      "metadata: {annotations: {tern.dev/network-mode: auto, tern.dev/link-networks: \(network)}}")
    try cluster.patch(
      Node.self, name, subresource: "status", type: .merge,
      "status: {addresses: [{type: InternalIP, address: \(address)}]}")
  }

  /// The pool is routed, on the other node's link, or on the link of both.
  @Test(arguments: [
    (other: "192.0.3", wide: "192.0.3", holders: ["node-1", "node-2"]),
    (other: "192.0.2", wide: "192.0.3", holders: ["node-2", "node-2"]),
    (other: "192.0.2", wide: "192.0.2", holders: ["node-1", "node-2"]),
  ])
  func `a node gains no address by reporting a wide network`(other: String, wide: String, holders: [String])
    throws
  {
    try move("node-1", to: "\(wide).11", reporting: "192.0.0.0/8")
    try move("node-2", to: "\(other).12", reporting: "\(other).0/24")
    try cluster.addService("a")

    var found: [String?] = []
    for cordoned in [2, 1] {
      for number in 1...2 {
        try cluster.patch(Node.self, "node-\(number)", "spec: {unschedulable: \(number == cordoned)}")
      }
      try cluster.settle()
      found.append(service("a").addressHolder)
    }

    #expect(found == holders)
  }

  private func setAddresses(_ entries: [String]) throws {
    try cluster.patch(
      Node.self, "node-1", subresource: "status", type: .merge,
      "status: {addresses: [{type: InternalIP, address: 192.0.2.1}, \(entries.joined(separator: ", "))]}")
    try cluster.settle()
  }

  @Test(arguments: ["InternalIP", "ExternalIP", "Hostname"])
  func `no Service gets a further address of a node while that lists it`(type: String) throws {
    try setAddresses(["{type: \(type), address: 192.0.2.3}"])

    for name in ["a", "b"] { try cluster.addService(name) }
    try cluster.settle()
    let whileListed = claims
    try setAddresses(["{type: Hostname, address: node-1}"])

    #expect(whileListed == ["192.0.2.4"] && claims == ["192.0.2.3", "192.0.2.4"])
  }

  @Test func `no Service can ask for an address of a node, however many that lists`() throws {
    try setAddresses((3...4).map { "{type: InternalIP, address: 192.0.2.\($0)}" })

    try cluster.addService("a", "loadBalancerIP: 192.0.2.3")
    try cluster.settle()

    #expect(service("a").status.conditions.map(\.reason) == ["AddressInUse"] && claims == [])
  }

  @Test func `a node cannot empty the pool by listing its addresses`() throws {
    let all = (1...4).map { "{type: InternalIP, address: 192.0.2.\($0)}" }.joined(separator: ", ")
    try cluster.patch(
      Node.self, "node-1", subresource: "status", type: .merge, "status: {addresses: [\(all)]}")

    for name in ["a", "b"] { try cluster.addService(name) }
    try cluster.settle()

    #expect((addresses("a") + addresses("b")).sorted() == ["192.0.2.3", "192.0.2.4"])
  }

  @Test(arguments: [(2, 2), (3, 1), (5, 1)])
  func `a node reserves two addresses of a family at most`(listed: Int, reserved: Int) throws {
    let pool = try AddressPool("192.0.2.1-192.0.2.10")
    let entries = (1...listed).map { "{type: InternalIP, address: 192.0.2.\($0)}" }.joined(separator: ", ")
    let node = Node(try YAML.parse(Array("status: {addresses: [\(entries)]}".utf8)))

    #expect(pool.addresses(reservedBy: node).map(\.text) == (1...reserved).map { "192.0.2.\($0)" })
  }

  @Test func `an address moves from a node that is not ready, and does not move back`() throws {
    try cluster.addNode("without-agent")
    try cluster.addService("a")
    try cluster.settle()
    let (first, address) = (try #require(service("a").addressHolder), addresses("a"))

    try cluster.setReady(first, "Unknown")
    try cluster.setReady(first, "True")

    #expect(
      service("a").addressHolder == (first == "node-1" ? "node-2" : "node-1") && addresses("a") == address)
  }

  @Test func `with the policy Local the holder has an endpoint`() throws {
    try cluster.addService("a", "externalTrafficPolicy: Local")
    try cluster.settle()
    #expect(service("a").addressHolder == nil && addresses("a").count == 1)

    for node in ["node-1", "node-2"] {
      try cluster.apply(
        """
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: a, labels: {kubernetes.io/service-name: a}}
        addressType: IPv4
        endpoints: [{addresses: [10.244.1.5], nodeName: \(node)}]
        """)
      try cluster.settle()

      #expect(service("a").addressHolder == node)
    }
  }

  /// Labels the node, and returns the holder of the Service `a` afterwards.
  private func holderAfterLabeling(_ node: String, _ value: String) throws -> String? {
    try cluster.patch(Node.self, node, "metadata: {labels: {tern.dev/silent: \(value)}}")
    try cluster.settle()
    return service("a").addressHolder
  }

  @Test func `an address leaves a silent node at the cut, even for a cordoned one`() throws {
    try cluster.patch(Node.self, "node-2", "spec: {unschedulable: true}")
    try cluster.addService("a")
    try cluster.settle()

    let holders = try ["avoided", "lost"].map { try holderAfterLabeling("node-1", $0) }

    #expect(holders == ["node-1", "node-2"])
  }

  @Test(arguments: [true, false])
  func `with the policy Local an address moves at the cut, if another node has an endpoint`(hasOther: Bool)
    throws
  {
    try cluster.patch(Node.self, "node-2", "spec: {unschedulable: true}")
    try cluster.addService("a", "externalTrafficPolicy: Local")
    try cluster.apply(
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata:
        name: a
        labels: {kubernetes.io/service-name: a}
        annotations: {tern.dev/avoided-endpoints: 10.244.1.5}
      addressType: IPv4
      endpoints:
      - {addresses: [10.244.1.5], nodeName: node-1, conditions: {ready: false}}
      - {addresses: [10.244.2.5], nodeName: node-2, conditions: {ready: \(hasOther)}}
      """)

    let holders = try ["avoided", "lost"].map { try holderAfterLabeling("node-1", $0) }

    #expect(holders == ["node-1", hasOther ? "node-2" : "node-1"])
  }

  private func setEndpoint(on node: String) throws {
    try cluster.apply(
      """
      {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, \
      metadata: {name: a, labels: {kubernetes.io/service-name: a}}, \
      endpoints: [{addresses: [10.244.1.5], nodeName: \(node)}]}
      """)
    try cluster.settle()
  }

  @Test(arguments: ["node-1", "node-3"])
  func `an address leaves a lost node only for one that reaches an endpoint`(host: String) throws {
    try cluster.patch(
      Node.self, "node-2",
      "{spec: {unschedulable: true}, metadata: {annotations: {tern.dev/neighbors: node-3=lost}}}")
    try cluster.addService("a")
    try setEndpoint(on: host)
    #expect(try holderAfterLabeling("node-1", "lost") == "node-1")

    try setEndpoint(on: "node-2")

    #expect(service("a").addressHolder == "node-2")
  }

  @Test(arguments: [true, false])
  func `an address leaves a lost or unreachable node once another's pings reach an endpoint`(isLost: Bool)
    throws
  {
    try cluster.patch(
      Node.self, "node-2",
      "{spec: {unschedulable: true}, metadata: {annotations: {tern.dev/neighbors: node-3=lost}}}")
    try cluster.addService("a")
    try setEndpoint(on: "node-3")
    if isLost {
      _ = try holderAfterLabeling("node-1", "lost")
    } else {
      try cluster.setReady("node-1", "Unknown")
    }
    #expect(service("a").addressHolder == "node-1")

    try cluster.patch(Node.self, "node-2", "metadata: {annotations: {tern.dev/neighbors: null}}")
    try cluster.settle()

    #expect(service("a").addressHolder == "node-2")
  }

  @Test func `the address of a Service that keeps its connections stays on a lost node`() throws {
    try cluster.patch(Node.self, "node-2", "spec: {unschedulable: true}")
    try cluster.addService("a")
    try cluster.patch(Service.self, "a", "metadata: {annotations: {tern.dev/reset-connections: 'false'}}")
    try setEndpoint(on: "node-2")

    #expect(try holderAfterLabeling("node-1", "lost") == "node-1")
  }

  @Test func `a deleted claim is made again for the same address`() throws {
    try cluster.addService("a")
    try cluster.settle()
    let address = addresses("a")

    try cluster.delete(IPAddressObject.self, try #require(address.first))
    try cluster.settle()

    #expect(addresses("a") == address && claims == address)
  }

  @Test(arguments: 1...3)
  func `two leaders with stale caches never give one address to two Services`(seed: Int) throws {
    let other = try cluster.startCloud("other", pool: "192.0.2.2-192.0.2.4")
    other.network.maxDelay = .milliseconds(70 * seed)
    other.network.responseLoss = 0.2
    cluster.process("cloud")?.network.maxDelay = .milliseconds(40)
    try cluster.settle(quietPeriod: .seconds(1))
    other.delayWatches(
      of: seed == 1 ? Service.resource : IPAddressObject.resource, by: .milliseconds(500), for: .seconds(2))
    cluster.onRequest = { [unowned cluster] record in
      guard !record.changes.isEmpty else { return }
      let published = cluster.list(Service.self).flatMap(\.loadBalancerAddresses)
      if Set(published).count < published.count { cluster.fail("\(record) has published an address twice") }
    }

    for name in ["a", "b", "c"] { try cluster.addService(name) }
    for step in 0..<6 {
      try cluster.advance(by: .milliseconds(90 * seed))
      try cluster.update(Service.self, step < 3 ? "a" : "b") {
        $0.spec.loadBalancerIP = step == 5 ? "" : "192.0.2.\(3 + step % 2)"
      }
    }
    try cluster.advance(by: .seconds(20))

    #expect(["a", "b", "c"].flatMap(addresses).sorted() == ["192.0.2.3", "192.0.2.4"])
    #expect(claims == ["192.0.2.3", "192.0.2.4"])
  }

  @Test(arguments: [
    "x", "192.0.2.9-192.0.2.1", "192.0.2.1-::1", "127.0.0.0/24", "192.0.2.0/24,192.0.2.7", "-", "::/0",
  ])
  func `a bad pool is rejected`(text: String) {
    #expect(throws: AddressPool.Invalid.self) { try AddressPool(text) }
  }

  @Test func `a CIDR gives neither its first nor its last address`() throws {
    let pool = try AddressPool("192.0.2.0/30,2001:db8::/32")

    #expect((0...3).map { pool.contains(IPAddress("192.0.2.\($0)")!) } == [false, true, true, false])
    #expect(pool.firstAddress(of: .v6, seed: .max) { _ in true }?.text == "2001:db8::1:0")
  }
}
