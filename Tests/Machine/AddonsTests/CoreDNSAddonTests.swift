import KubeObject
import Testing

@testable import Addons

@Suite struct CoreDNSAddonTests {
  @Test func `the Service has what kubectl and scrapers look for`() throws {
    let manifest = CoreDNSAddon.manifest(address: try #require(IPAddress("10.96.0.10")))

    let service = manifest.split(separator: "\n").prefix { $0 != "---" }.joined(separator: "\n")
    let metadata = try #require(try YAML.parse(Array(service.utf8))["metadata"])

    let labels: JSONValue = [
      "k8s-app": "kube-dns", "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS",
    ]
    let annotations: JSONValue = ["prometheus.io/scrape": "true", "prometheus.io/port": "9153"]
    #expect(metadata["labels"] == labels && metadata["annotations"] == annotations)
  }
}
