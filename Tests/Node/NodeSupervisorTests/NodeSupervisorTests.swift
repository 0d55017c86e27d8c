import BootstrapTokens
import Glibc
import KubeClient
import KubeObject
import PKI
import Testing

@testable import NodeSupervisor

@Suite struct NodePlanTests {
  @Test func `each component gets the flags that it takes, and extra arguments last`() {
    var plan = NodePlan()
    (plan.kubeconfig, plan.clusterCIDR, plan.clusterDNS) = ("k", "10.244.0.0/16", "10.96.0.10")
    plan.extraArguments[.proxy] = ["--masquerade-all"]

    #expect(plan.arguments(of: .proxy).suffix(2) == ["--cluster-cidr=10.244.0.0/16", "--masquerade-all"])
    #expect(
      plan.arguments(of: .kubelet).suffix(3) == [
        "--node-labels=tern.dev/dns-port=1053", "--cluster-dns=10.96.0.10", "--cluster-domain=cluster.local",
      ])
  }

  @Test func `a node without a DNS server does not have its label`() {
    var plan = NodePlan()
    (plan.components, plan.labels) = ([.kubelet], ["a=b"])
    #expect(plan.arguments(of: .kubelet).contains("--node-labels=a=b"))
  }
}

@Suite struct ClusterDiscoveryTests {
  @Test func `only a pinned CA of cluster-info is trusted`() throws {
    let (pinned, other) = (
      try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: 1).certificate,
      try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: 1).certificate
    )
    func info(_ bundle: String) throws -> JSONValue {
      let config = KubeConfig(
        server: ServerAddress(host: "a", port: 1), trust: .caBundle(.bytes(Array(bundle.utf8))))
      return [
        "data": ["kubeconfig": .string(String(decoding: try config.fileContents(user: nil), as: UTF8.self))]
      ]
    }
    let pins = [ClusterInfo.pin(of: pinned)]

    #expect(
      try ClusterDiscovery.pinnedCA(in: info(other.pem + pinned.pem), pins: pins) == Array(pinned.pem.utf8))
    #expect(throws: (any Error).self) { try ClusterDiscovery.pinnedCA(in: info(other.pem), pins: pins) }
    #expect(throws: (any Error).self) { try ClusterDiscovery.pinnedCA(in: .null, pins: pins) }
  }
}

@Suite struct ProcessArgumentsTests {
  @Test func `a secret is overwritten in both forms of a flag`() {
    let words: [String] = ["tern", "--token=id.secret", "--token", "id.secret"]
    let arguments = words.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }

    ProcessArguments.erase("secret", in: arguments)

    #expect(
      arguments.compactMap { $0.map { String(cString: $0) } } == [
        "tern", "--token=id.******", "--token", "id.******",
      ])
  }
}
