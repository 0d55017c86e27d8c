import Host
import KubeObject
import Kubelet
import Testing

@testable import KubeletHost

struct DropInTests {
  private var configuration = KubeletConfiguration(nodeName: "n", kubeconfig: "/k")

  private mutating func read(_ files: [String: String]) throws -> [String] {
    let tree = try FileTree(
      files.mapValues { "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n" + $0 })
    return try configuration.read(path: tree.path + "/main", directory: tree.path + "/d")
      .map { String($0.dropFirst(tree.path.count)) }
  }

  @Test mutating func `later files merge mappings and replace all else`() throws {
    let skipped = try read([
      "main": "maxPods: 1\nkubeReserved: {cpu: 1}\nclusterDNS: [10.0.0.1]",
      "d/10.conf": "maxPods: 2\nkubeReserved: {memory: 1Gi}\nclusterDNS: [10.0.0.2]",
      "d/20/a.conf": "maxPods: 3\nevictionHard: {memory.available: 1Gi}", "d/30.yaml": "maxPods: 4",
    ])

    let document = configuration.document
    #expect(skipped == ["/d/30.yaml"] && document["maxPods"] == 3 && document["clusterDNS"] == ["10.0.0.2"])
    #expect(document["kubeReserved"]?.object?.keys.sorted() == ["cpu", "memory"])
    #expect(configuration.kubelet.evictionThresholds.count == EvictionThreshold.defaults.count)
  }

  @Test(arguments: [("d/a.conf", "/d/a.conf: maxPods: must be"), ("other", "--config-dir: cannot list")])
  mutating func `an error names its file`(name: String, message: String) {
    let error = #expect(throws: CommandFailure.self) { try read(["main": "", name: "maxPods: many"]) }

    #expect(error?.description.contains(message) == true, "\(String(describing: error))")
  }
}
