import KubeObject
import Strategies
import Testing

@Suite struct ServiceUpdateTests {
  private let service = WriteFixture("Service")
  private let balancer = """
    spec: {type: LoadBalancer, clusterIP: 10.0.0.1, clusterIPs: [10.0.0.1], externalTrafficPolicy: Local,
      healthCheckNodePort: 30009, ports: [{name: a, port: 53, nodePort: 30001},
      {name: b, port: 53, protocol: UDP, nodePort: 30001}, {name: c, port: 80, nodePort: 30002}]}
    """

  @Test(arguments: [
    ("type: ClusterIP, ports: [{name: c, port: 80, nodePort: 30002}]", [0]),
    ("type: ClusterIP, ports: [{name: c, port: 80, nodePort: 30002}, {name: d, port: 81}]", [0, 0]),
    ("type: NodePort, ports: [{name: a, port: 53}, {name: b, port: 53, protocol: UDP}]", [30001, 30001]),
    ("ports: [{name: c, port: 80}, {name: d, port: 81, nodePort: 30002}]", [0, 30002]),
    ("allocateLoadBalancerNodePorts: false, ports: [{name: c, port: 80}]", [0]),
    ("allocateLoadBalancerNodePorts: false", [30001, 30001, 30002]),
  ])
  func `node ports are kept or dropped`(change: String, expected: [Int64]) throws {
    let outcome = try service.update(balancer, "spec: {\(change)}")

    #expect(outcome.causes == [])
    #expect(outcome.object.array(at: "spec", "ports").map { $0.int64(at: "nodePort") } == expected)
  }

  @Test(arguments: [
    ("type: ClusterIP, ports: [{port: 80, nodePort: 30003}]", ["spec.ports[0].nodePort Forbidden"]),
    ("healthCheckNodePort: 30008", ["spec.healthCheckNodePort Forbidden"]),
    ("healthCheckNodePort: null", []), ("externalTrafficPolicy: Cluster", []), ("ports: [{port: 10250}]", []),
  ])
  func `only what the client changed is refused`(change: String, expected: [String]) throws {
    #expect(try service.update(balancer, "spec: {\(change)}").causes == expected)
  }

  @Test func `only SingleStack releases the second family`() {
    let old: JSONValue = [
      "spec": [
        "type": "ClusterIP", "ipFamilyPolicy": "PreferDualStack", "ipFamilies": ["IPv4", "IPv6"],
        "clusterIP": "10.0.0.1", "clusterIPs": ["10.0.0.1", "fd00::1"],
      ]
    ]
    var new = old
    new.set("spec", "ipFamilies", to: ["IPv4"])

    let errors = ServiceAllocation.decideFamilies(&new, old: old, families: .init(["IPv4", "IPv6"]))

    #expect(errors.map(\.detail) == ["must be 'SingleStack' to release the secondary IP family"])
  }

  @Test func `a name may begin with a digit, in an Ingress too`() throws {
    let ingress = WriteFixture("Ingress", group: "networking.k8s.io")

    #expect(try service.create("metadata: {name: 7days}, spec: {ports: [{port: 80}]}").causes == [])
    #expect(
      try ingress.create("spec: {defaultBackend: {service: {name: 7days, port: {number: 80}}}}").causes == [])
  }

  @Test func `deprecated fields get warnings`() throws {
    let outcome = try service.create(
      "spec: {ports: [{port: 80}], externalIPs: [192.0.2.1], trafficDistribution: PreferClose}")

    #expect(
      outcome.warnings == [
        "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
        #"spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone""#,
      ])
  }
}
