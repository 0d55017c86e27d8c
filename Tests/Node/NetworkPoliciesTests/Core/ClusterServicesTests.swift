import KubeObject
import Testing

@testable import NetworkPolicies

/// The name server and the API server are on the machine 192.0.2.1, behind 10.96.0.10 and 10.96.0.1.
@Suite struct ClusterServicesTests {
  private func kernel(egress rule: String) throws -> ModelKernel {
    var harness = try guardedServer()
    harness.put("namespaces", try yaml("metadata: {name: kube-system, labels: {n: system}}"))
    for (namespace, name, address) in [("kube-system", "kube-dns", 10), ("default", "kubernetes", 1)] {
      let metadata = "{namespace: \(namespace), name: \(name)}"
      harness.put("services", try yaml("{metadata: \(metadata), spec: {clusterIPs: [10.96.0.\(address)]}}"))
    }
    try harness.addPolicy("out", "podSelector: {}, policyTypes: [Egress], egress: [{\(rule)}]")
    harness.settle()
    return harness.kernel
  }

  @Test(arguments: [
    (
      "to: [{namespaceSelector: {matchLabels: {n: system}}, podSelector: {matchLabels: {k8s-app: kube-dns}}}]",
      true
    ),
    ("ports: [{protocol: UDP, port: 53}]", true), ("ports: [{protocol: UDP, port: dns}]", true),
    ("to: [{ipBlock: {cidr: 10.0.0.0/16}}], ports: [{protocol: UDP, port: 53}]", true),
    ("to: [{ipBlock: {cidr: 10.0.0.0/16}}], ports: [{protocol: UDP, port: 54}]", false),
    ("to: [{ipBlock: {cidr: 10.0.1.0/24}}]", false),
    ("to: [{ipBlock: {cidr: 10.0.0.0/16, except: [10.0.0.0/17]}}]", false),
    ("ports: [{protocol: TCP, port: 53}]", false), ("to: [{podSelector: {}}]", false),
  ])
  func `the name service counts as a pod of CoreDNS`(rule: String, isAllowed: Bool) throws {
    let kernel = try kernel(egress: rule)
    var query = Connection(source: ip("10.0.1.2"), destination: ip("192.0.2.1"), transport: "udp", port: 1053)
    #expect(!kernel.allows(query))

    query.service = (ip("10.96.0.10"), 53)

    #expect(kernel.allows(query) == isAllowed)
  }

  @Test(arguments: [
    ("ports: [{port: 443}, {port: 6443}, {port: 8443}]", true),
    ("to: [{ipBlock: {cidr: 192.0.2.0/24}}], ports: [{port: 6443}]", true),
    ("to: [{ipBlock: {cidr: 10.96.0.1/32}}], ports: [{port: 443}]", true),
    ("to: [{ipBlock: {cidr: 0.0.0.0/0, except: [192.0.2.0/24]}}], ports: [{port: 443}, {port: 6443}]", false),
    ("to: [{namespaceSelector: {}}], ports: [{port: 6443}]", false),
    ("to: [{ipBlock: {cidr: 10.96.0.1/32}}], ports: [{port: 80}]", false),
    ("ports: [{port: 443}]", false), ("ports: [{port: 6443, protocol: UDP}]", false),
  ])
  func `the API counts as listening on its usual port`(rule: String, isAllowed: Bool) throws {
    let kernel = try kernel(egress: rule)
    var request = Connection(source: ip("10.0.1.2"), destination: ip("192.0.2.1"), port: 17150)
    #expect(!kernel.allows(request))

    request.service = (ip("10.96.0.1"), 443)

    #expect(kernel.allows(request) == isAllowed)
  }
}
