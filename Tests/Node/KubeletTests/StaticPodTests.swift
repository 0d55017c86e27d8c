import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Static pods")
struct StaticPodTests {
  private static func manifest(image: String = "app", container: String = "", spec: String = "") throws -> Pod
  {
    Pod(try YAML.parse(Array(RealNode.manifest(image: image, container: container, spec: spec).utf8)))
  }

  @Test("given no API server, then a static pod runs, and is replaced when its manifest has changed")
  func withoutAPI() throws {
    let node = try RealNode { ($1.reachesAPI, $1.manifests) = (false, [try Self.manifest()]) }
    #expect(node.machine.localPods.map(\.name) == ["web-node-1"] && node.machine.localPods[0].isReady)

    try node.restart { node.machine.manifests = [try Self.manifest(image: "app2")] }

    let calls = node.takeCalls().filter { $0.contains("Sandbox") }
    #expect(calls == ["stopSandbox", "removeSandboxes", "runSandbox"])
    #expect(node.machine.localPods.map(\.status.containerStatuses.first?.image) == ["app2"])
  }

  @Test("given a mirror pod that is deleted, then it comes back and the container runs on")
  func mirror() throws {
    let node = try RealNode { $1.manifests = [try Self.manifest()] }
    let mirror = try node.pod("web-node-1")
    #expect(mirror.isReady && mirror.controller?.kind == "Node")
    _ = node.takeCalls()

    _ = try node.cluster.send(.delete(mirror))
    try node.advance(0)

    #expect(try node.pod("web-node-1").uid != mirror.uid && node.pod("web-node-1").isReady)
    #expect(node.takeCalls() == [])
  }

  @Test("given a restart of the kubelet, then the mirror pod is not written")
  func restart() throws {
    let manifest = try Self.manifest(container: "readinessProbe: {tcpSocket: {port: 80}}")
    let node = try RealNode { $1.manifests = [manifest] }
    let mirror = try node.pod("web-node-1")
    node.machine.hangs = ["probe"]

    try node.restart { try node.advance(5) }

    #expect(try mirror.isReady && node.pod("web-node-1") == mirror)
  }

  @Test("given a static pod that needs a label of the Node, then a restart without the API does not end it")
  func notAdmittedAgain() throws {
    let node = try RealNode()
    _ = try node.cluster.update(Node.self, "node-1") { $0.metadata.labels["disk"] = "ssd" }
    node.machine.manifests = [try Self.manifest(spec: "nodeSelector: {disk: ssd}")]
    try node.advance(0)
    try node.deliver(.staticPods(node.machine.manifests))

    try node.restart { node.machine.reachesAPI = false }

    #expect(node.machine.localPods.map(\.isReady) == [true] && !node.takeCalls().contains("stopContainer"))
  }

  @Test("given a manifest that is changed and then removed, then the pod and its mirror follow")
  func changes() throws {
    let node = try RealNode { $1.manifests = [try Self.manifest()] }

    try node.deliver(.staticPods([Self.manifest(image: "app2")]))
    #expect(try node.main("web-node-1").image == "app2" && node.machine.runtime.pods.count == 1)

    try node.deliver(.staticPods([]))
    #expect(node.cluster.get(Pod.self, "web-node-1") == nil && node.machine.runtime.pods.isEmpty)
  }

  @Test(
    "given a manifest that refers to an API object, then it is ignored",
    arguments: [
      "volumes: [{name: v, secret: {secretName: s}}]", "resourceClaims: [{name: c, resourceClaimName: gpu}]",
    ])
  func reference(spec: String) throws {
    let manifest = try Self.manifest(spec: spec)

    let node = try RealNode { $1.manifests = [manifest] }

    #expect(node.takeCalls() == [] && node.cluster.get(Pod.self, "web-node-1") == nil)
  }

  @Test("given a full node, then a static pod preempts as little as it needs")
  func preemption() throws {
    let node = try RealNode()
    try node.add("guaranteed", container: "resources: {limits: {cpu: 1, memory: 1Mi}}")
    try node.add("burstable", container: "resources: {requests: {cpu: 1}}")
    try node.add("best-effort")

    try node.deliver(.staticPods([Self.manifest(container: "resources: {requests: {cpu: 500m}}")]))

    #expect(node.cluster.list(Pod.self).filter { !$0.isReady }.map(\.name) == ["burstable"])
    #expect(try node.pod("burstable").status.reason == "Preempting" && node.pod("web-node-1").isReady)
  }
}
