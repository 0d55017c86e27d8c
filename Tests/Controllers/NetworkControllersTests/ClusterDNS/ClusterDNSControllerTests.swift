import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct ClusterDNSControllerTests {
  private let cluster: InMemoryCluster

  /// Two nodes that run `tern dns`, and one that does not.
  init() throws {
    var settings = NetworkControllerSettings()
    settings.clusterDNS = IPAddress("10.96.0.10")
    cluster = try InMemoryCluster(controllers: NetworkControllerSet.all(settings))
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

  @Test func `it withdraws while the Service has a selector, and returns when that is deleted`() throws {
    try cluster.patch(Service.self, "kube-dns", in: "kube-system", "spec: {selector: {k8s-app: kube-dns}}")
    try cluster.settle()
    #expect(endpoints == [])

    try cluster.delete(Service.self, "kube-dns", in: "kube-system")
    try cluster.settle()

    #expect(endpoints.count == 2)
  }
}
