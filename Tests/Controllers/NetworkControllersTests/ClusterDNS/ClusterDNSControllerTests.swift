import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct ClusterDNSControllerTests {
  private let cluster: InMemoryCluster
  private let manager: HostedProcess

  /// Two nodes that run `tern dns`, and one that does not.
  init() throws {
    var settings = NetworkControllerSettings()
    settings.clusterDNS = IPAddress("10.96.0.10")
    cluster = try InMemoryCluster()
    manager = cluster.start(NetworkControllerSet.all(settings))
    for number in 1...3 {
      try cluster.addNode("node-\(number)", labels: number < 3 ? ["tern.dev/dns-port": "1053"] : [:])
      try setStatus("node-\(number)", "addresses: [{type: InternalIP, address: 192.0.2.\(number)}]")
    }
  }

  private func setStatus(_ node: String, _ yaml: String) throws {
    try cluster.patch(Node.self, node, subresource: "status", "status: {\(yaml)}")
    try cluster.settle()
  }

  private var endpoints: [String] {
    cluster.list(EndpointSlice.self, in: "kube-system").flatMap { slice in
      slice.endpoints.map {
        "\($0.addresses[0]):\(slice.ports[0].port ?? 0) \($0.hints?.forNodes[0].name ?? "")"
      }
    }
  }

  @Test func `the endpoints are the ready nodes with the label`() throws {
    #expect(cluster.get(Service.self, "kube-dns", in: "kube-system")?.spec.clusterIP == "10.96.0.10")
    #expect(endpoints == ["192.0.2.1:1053 node-1", "192.0.2.2:1053 node-2"])

    try setStatus("node-1", "conditions: [{type: Ready, status: Unknown}]")

    #expect(endpoints == ["192.0.2.2:1053 node-2"])
  }

  @Test func `an external address counts only on a node without an internal one`() throws {
    try cluster.patch(
      Node.self, "node-1", subresource: "status", type: .merge,
      "status: {addresses: [{type: ExternalIP, address: 203.0.113.1}]}")
    try setStatus(
      "node-2",
      "addresses: [{type: ExternalIP, address: 203.0.113.2}, {type: InternalIP, address: 192.0.2.2}]")

    #expect(endpoints == ["203.0.113.1:1053 node-1", "192.0.2.2:1053 node-2"])
  }

  @Test func `the slices name the port of the metrics`() {
    let ports = cluster.list(EndpointSlice.self, in: "kube-system").flatMap(\.ports)

    #expect(ports.map { "\($0.name ?? ""):\($0.port ?? 0)" } == ["dns:1053", "dns-tcp:1053", "metrics:9153"])
  }

  @Test func `a node is no endpoint while its server is unavailable`() throws {
    var counts: [Int] = []

    for status in ["True", "False"] {
      try setStatus(
        "node-1",
        "conditions: [{type: Ready, status: 'True'}, {type: tern.dev/DNSUnavailable, status: '\(status)'}]")
      counts.append(endpoints.count)
    }

    #expect(counts == [1, 2])
  }

  private func addSelector() throws {
    try cluster.patch(Service.self, "kube-dns", in: "kube-system", "spec: {selector: {k8s-app: kube-dns}}")
    try cluster.settle()
  }

  private func setCoreDNS(ready: Bool) throws {
    try cluster.apply(
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata: {name: pods, namespace: kube-system, labels: {kubernetes.io/service-name: kube-dns}}
      addressType: IPv4
      ports: [{name: dns, protocol: UDP, port: 53}]
      endpoints: [{addresses: [10.244.0.2], conditions: {ready: \(ready)}}]
      """)
    try cluster.settle()
  }

  @Test func `it withdraws only while the Service selects a ready pod`() throws {
    try addSelector()
    var counts: [Int] = []

    for isReady in [false, true, false, true] {
      try setCoreDNS(ready: isReady)
      counts.append(endpoints.count { $0.contains(":1053") })
    }
    try cluster.delete(Service.self, "kube-dns", in: "kube-system")
    try cluster.settle()

    #expect(counts == [2, 0, 2, 0])
    #expect(endpoints.count { $0.contains(":1053") } == 2)
  }

  @Test func `the nodes still stand in after a restart of the manager`() throws {
    try addSelector()
    try setCoreDNS(ready: true)
    manager.restart()
    try cluster.settle()

    try setCoreDNS(ready: false)

    #expect(endpoints.count { $0.contains(":1053") } == 2)
  }

  @Test func `a node cannot join while the Service has a selector`() throws {
    try addSelector()

    try cluster.patch(Node.self, "node-3", "metadata: {labels: {tern.dev/dns-port: '1053'}}")
    try cluster.settle()

    #expect(endpoints == ["192.0.2.1:1053 node-1", "192.0.2.2:1053 node-2"])
  }

  @Test func `a node cannot take another's address`() throws {
    try setStatus("node-1", "addresses: [{type: InternalIP, address: 192.0.2.2}]")

    #expect(endpoints == ["192.0.2.2:1053 node-2"])
  }
}
