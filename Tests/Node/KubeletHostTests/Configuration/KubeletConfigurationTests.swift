import ComponentConfig
import ContainerRuntime
import KubeObject
import KubeTypes
import Kubelet
import KubeletServer
import NodeCredentials
import PodEnvironment
import Testing

@testable import KubeletHost

@Suite struct KubeletConfigurationTests {
  private var configuration = KubeletConfiguration(nodeName: "n", kubeconfig: "/k")

  private mutating func read(_ yaml: String) throws {
    let header = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
    try configuration.read(file: Array((header + yaml).utf8))
  }

  @Test func `by default the API refuses anonymous clients and asks for authorization`() {
    #expect(!configuration.server.allowsAnonymous)
    #expect(configuration.server.reviewsAccess)
    #expect(configuration.ignoredKeys == [])
  }

  @Test mutating func `a file is read, and what has no effect is named`() throws {
    try read(
      """
      authentication: {x509: {clientCAFile: /ca.crt}, webhook: {enabled: false, cacheTTL: 0s}}
      clusterDNS: [10.96.0.10]
      evictionHard: {memory.available: 1Gi}
      imageMinimumGCAge: 0s
      serverTLSBootstrap: true
      topologyManagerPolicy: none
      """)

    #expect(configuration.credentials.clientCAFile == "/ca.crt")
    #expect(configuration.credentials.serving == .requested)
    #expect(!configuration.server.reviewsTokens)
    #expect(configuration.environment.clusterDNS.map(\.text) == ["10.96.0.10"])
    #expect(configuration.kubelet.evictionThresholds == (try EvictionThreshold.parse("memory.available<1Gi")))
    #expect(
      configuration.ignoredKeys == [
        "authentication.webhook.cacheTTL", "imageMinimumGCAge", "topologyManagerPolicy",
      ])
    #expect(configuration.document["authentication"]?["x509"]?["clientCAFile"] == "/ca.crt")
  }

  @Test mutating func `a flag takes precedence over the file, and reservations add up`() throws {
    try read("maxPods: 5\nsystemReserved: {cpu: 250m}\nkubeReserved: {cpu: 250m}")

    try configuration.set("maxPods", to: ConfigurationField(value: 7, path: "--max-pods"))

    let node = configuration.node.description(
      name: "n", address: IPAddress(.v4, 1), capacity: ["cpu": Quantity(2)], thresholds: [])
    #expect(node.allocatable["pods"] == Quantity(7))
    #expect(node.allocatable["cpu"] == Quantity("1500m"))
  }

  @Test(arguments: [
    ("port: 70000", "port: must be an integer from 1 to 65535, not 70000"),
    ("clusterDNS: [dns]", "clusterDNS[0]: must be an IP address, not \"dns\""),
    ("authentication: {anonymous: {enabled: 1}}", "authentication.anonymous.enabled: must be true or false"),
    ("authorization: Webhook", "authorization: must be a mapping"),
    ("registerWithTaints: [{key: a, effect: Never}]", "registerWithTaints[0].effect: must be NoSchedule or"),
    ("evictionHard: {memory: 1Gi}", "evictionHard: \"memory<1Gi\" is not SIGNAL<AMOUNT"),
    ("containerLogMaxSize: big", "containerLogMaxSize: must be a quantity"),
    ("tlsCertFile: /c", "--tls-cert-file and --tls-private-key-file must be given together"),
  ])
  mutating func `a wrong value is refused with its path`(yaml: String, message: String) {
    let error = #expect(throws: ConfigurationFieldError.self) {
      try read(yaml)
      try configuration.validate()
    }

    #expect(error?.description.hasPrefix(message) == true, "\(String(describing: error))")
  }
}
