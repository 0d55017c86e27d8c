import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite struct PodResizeTests {
  private func cluster(features: JSONValue = [], system: JSONValue = "linux") -> Cluster {
    let node: JSONValue = [
      "metadata": ["name": "n1", "labels": ["kubernetes.io/os": system]],
      "status": ["allocatable": ["cpu": "2", "memory": "1Gi"], "declaredFeatures": features],
    ]
    return Cluster([(.nodes, node)])
  }

  private func resize(_ list: String, toCPU cpu: JSONValue, in cluster: Cluster) async -> String {
    func sized(_ cpu: JSONValue, generation: JSONValue) -> JSONValue {
      var spec: JSONValue = ["nodeName": "n1"]
      spec[list] = [["name": "c", "resources": ["requests": ["cpu": cpu]]]]
      return pod("web", spec, ["generation": generation])
    }
    let refusal = await cluster.refusal(
      sized(cpu, generation: 2), .pods, old: sized("1", generation: 1), subresource: "resize")
    return refusal.replacing(#"403 pods "web" is forbidden: "#, with: "")
  }

  @Test func `a resize must fit the node`() async {
    #expect(await resize("containers", toCPU: "2", in: cluster()) == "")
    #expect(
      await resize("containers", toCPU: "2001m", in: cluster())
        == "node didn't have enough allocatable resources: cpu, requested: 2001, allocatable: 2000")
  }

  @Test func `the node must exist and run Linux`() async {
    #expect(await resize("containers", toCPU: "2", in: Cluster()) == #"node "n1" not found"#)
    #expect(
      await resize("containers", toCPU: "2", in: cluster(system: "windows"))
        == #"pod resize is only supported on linux nodes, node "n1" is "windows""#)
  }

  @Test func `an init container is resized only on a node that declares the feature`() async {
    let feature = "InPlacePodVerticalScalingInitContainers"

    #expect(await resize("initContainers", toCPU: "2", in: cluster(features: [.string(feature)])) == "")
    #expect(
      await resize("initContainers", toCPU: "2", in: cluster())
        == #"pod update requires features \#(feature) which are not available on node "n1""#)
  }
}
