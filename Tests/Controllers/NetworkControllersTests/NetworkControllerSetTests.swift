import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import NetworkControllers
import Testing

@Suite struct NetworkControllerSetTests {
  private let cluster: InMemoryCluster

  /// A Service with two ready pods.
  init() throws {
    cluster = try InMemoryCluster(controllers: NetworkControllerSet.all())
    try cluster.addNode("a")
    cluster.kubelet = FakeKubelet(node: "a")
    try cluster.apply(
      "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"
    )
    for name in ["one", "two"] {
      try cluster.apply(
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), labels: {app: web}}, spec: {containers: [{name: c, image: i}]}}
        """)
    }
    try cluster.settle()
    cluster.takeWrites()
  }

  /// The ready pods according to the Endpoints, and according to the slices.
  private var readyPods: [[String]] {
    let addresses = cluster.get(Endpoints.self, "web")?.subsets.flatMap(\.addresses) ?? []
    let endpoints = cluster.list(EndpointSlice.self).flatMap(\.endpoints).filter {
      $0.conditions.ready == true
    }
    return [
      addresses.compactMap(\.targetRef?.name).sorted(), endpoints.compactMap(\.targetRef?.name).sorted(),
    ]
  }

  @Test func `a pod that is no longer ready leaves its Service without delay`() throws {
    #expect(readyPods == [["one", "two"], ["one", "two"]])

    try cluster.setReady("one", false)
    try cluster.advance(by: .milliseconds(1))

    #expect(readyPods == [["two"], ["two"]])
    #expect(cluster.takeWrites().count == 2)
  }

  @Test func `neither time nor a restart causes a write`() throws {
    cluster.process("controller-manager")?.restart()
    try cluster.advance(by: .seconds(600))

    #expect(cluster.takeWrites() == [])
  }

  @Test func `refused writes are reported and retried`() throws {
    cluster.intercept = { $0.isWrite ? .badRequest("refused") : nil }
    try cluster.setReady("one", false)
    try cluster.advance(by: .milliseconds(100))
    #expect(Set(cluster.events.map(\.reason)) == ["FailedToUpdateEndpoint", "FailedToUpdateEndpointSlices"])

    cluster.intercept = nil
    try cluster.advance(by: .seconds(1))
    #expect(readyPods == [["two"], ["two"]])
  }

  @Test func `deleted Endpoints come back, and go with their Service`() throws {
    try cluster.delete(Endpoints.self, "web")
    try cluster.settle()
    #expect(readyPods[0] == ["one", "two"])

    try cluster.delete(Service.self, "web")
    try cluster.settle()
    #expect(cluster.get(Endpoints.self, "web") == nil)
  }
}
