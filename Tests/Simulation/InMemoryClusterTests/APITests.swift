import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeTypes
import Testing

func podYAML(_ name: String, app: String = "web") -> String {
  """
  apiVersion: v1
  kind: Pod
  metadata: {name: \(name), labels: {app: \(app)}}
  spec: {containers: [{name: main, image: web}]}
  """
}

@Suite struct APITests {
  @Test func `objects get defaults and pass admission and validation`() throws {
    let cluster = try InMemoryCluster()

    try cluster.apply(podYAML("a"))

    let pod = try #require(cluster.get(Pod.self, "a"))
    #expect(pod.spec.serviceAccountName == "default")
    #expect(pod.spec.tolerations.count == 2)
    #expect(pod.metadata.creationTimestamp == InMemoryCluster.epoch)
    #expect(throws: APIStatus.self) { try cluster.apply(podYAML("Not_A_Name")) }
  }

  @Test func `a stale update is a conflict`() throws {
    let cluster = try InMemoryCluster()
    try cluster.apply(podYAML("a"))
    let stale = try #require(cluster.get(Pod.self, "a"))
    try cluster.patch(Pod.self, "a", "metadata: {labels: {tier: front}}")

    let error = #expect(throws: APIStatus.self) { try cluster.send(.update(stale)) }

    #expect(error?.isConflict == true)
  }

  @Test func `the same seed gives the same addresses, ports and UIDs`() throws {
    func service(seed: UInt64) throws -> Service {
      let cluster = try InMemoryCluster(seed: seed)
      try cluster.apply(
        "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, ports: [{port: 80}]}}")
      #expect(cluster.list(IPAddressObject.self).count == 1)
      return try #require(cluster.get(Service.self, "web"))
    }

    #expect(try service(seed: 1).spec.clusterIP.hasPrefix("10.96."))
    #expect(try service(seed: 1) == service(seed: 1))
    #expect(try service(seed: 1) != service(seed: 2))
  }

  @Test func `an eviction takes from the disruption budget`() throws {
    let cluster = try InMemoryCluster()
    cluster.kubelet = FakeKubelet(node: "node-1")
    try cluster.apply(
      """
      \(podYAML("a"))
      ---
      \(podYAML("b"))
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
      status: {observedGeneration: 1, disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1}
      """)
    try cluster.settle()

    try cluster.evict("a")
    let refusal = #expect(throws: APIStatus.self) { try cluster.evict("b") }
    try cluster.settle()

    #expect(refusal?.code == 429)
    #expect(cluster.list(Pod.self).map(\.name) == ["b"])
  }

  @Test func `lists select and page`() throws {
    let cluster = try InMemoryCluster()
    for (name, app) in [("a", "web"), ("b", "db"), ("c", "web")] {
      try cluster.apply(podYAML(name, app: app))
    }
    var options = ListOptions(labelSelector: "app=web", fieldSelector: "status.phase=Pending", limit: 1)

    let first = try cluster.send(.list(Pod.resource, options))
    options.continuation = first.string(at: "metadata", "continue")
    let second = try cluster.send(.list(Pod.resource, options))

    #expect(first.array(at: "items").map(\.name) == ["a"])
    #expect(second.array(at: "items").map(\.name) == ["c"])
    #expect(second.string(at: "metadata", "continue").isEmpty)
  }

  @Test func `the scale subresource and discovery are served`() throws {
    let cluster = try InMemoryCluster()
    try cluster.apply(
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: web}]}}
      """)

    try cluster.patch(Deployment.self, "web", subresource: "scale", "spec: {replicas: 4}")
    let discovery = Discovery(try cluster.send(.discovery).array ?? [])

    #expect(cluster.get(Deployment.self, "web")?.spec.replicas == 4)
    #expect(discovery.resource(of: Deployment.groupVersionKind)?.subresources == ["scale", "status"])
  }

  @Test func `the fake kubelet starts the chosen pods, and a test finishes them`() throws {
    let cluster = try InMemoryCluster()
    try cluster.addNode("node-1")
    for name in ["a", "b", "c"] { try cluster.apply(podYAML(name)) }

    cluster.kubelet = FakeKubelet(node: "node-1") { $0.name != "b" }
    try cluster.settle()
    try cluster.finish("c", exitCode: 1)
    try cluster.settle()

    #expect(cluster.list(Pod.self).map(\.status.phase) == [.running, .pending, .failed])
    #expect(cluster.list(Pod.self).allSatisfy { $0.spec.nodeName == "node-1" })
  }
}
