import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import PolicyControllers

@Suite("Disruption budgets")
struct DisruptionTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try InMemoryCluster(controllers: [DisruptionController()])
    try cluster.addNode("n1")
    cluster.kubelet = FakeKubelet(node: "n1", finishesDeletions: false)
  }

  private var status: PodDisruptionBudgetStatus { cluster.get(PodDisruptionBudget.self, "web")!.status }
  /// Expected, desired, healthy and allowed.
  private var counts: [Int] {
    [status.expectedPods, status.desiredHealthy, status.currentHealthy, status.disruptionsAllowed]
  }

  private func addBudget(_ limit: String, name: String = "web") throws {
    try cluster.apply(
      """
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: \(name)},
       spec: {selector: {matchLabels: {app: web}}, \(limit)}}
      """)
    try cluster.settle()
  }

  private func addPods(_ count: Int, owner: OwnerReference? = nil) throws {
    for number in 0..<count {
      var pod = Pod(
        try yaml(
          "{metadata: {namespace: default, labels: {app: web}}, spec: {containers: [{name: a, image: a}]}}"))
      pod.metadata.name = "web-\(number)"
      pod.metadata.ownerReferences = owner.map { [$0] } ?? []
      try cluster.create(pod)
    }
    try cluster.settle()
  }

  @Test("evictions are allowed down to the minimum, and again when a pod recovers")
  func minimum() throws {
    try addPods(4)
    try cluster.setReady("web-3", false)
    try addBudget("minAvailable: 2")
    #expect(counts == [4, 2, 3, 1] && status.conditions.map(\.reason) == ["SufficientPods"])

    try cluster.evict("web-0")
    try cluster.settle()
    #expect(counts == [4, 2, 2, 0] && status.disruptedPods.isEmpty)
    #expect(throws: APIStatus.self) { try cluster.evict("web-1") }
    try cluster.setReady("web-3")
    try cluster.settle()

    #expect(status.disruptionsAllowed == 1)
    #expect(try cluster.isAtRest())
  }

  @Test("an evicted pod is not healthy while the cache lacks its deletion")
  func staleCache() throws {
    try addPods(3)
    try addBudget("minAvailable: 2")
    cluster.process("controller-manager")?.delayWatches(of: Pod.resource, by: .seconds(30), for: .seconds(5))

    try cluster.evict("web-0")
    try cluster.advance(by: .seconds(5))

    #expect(counts == [3, 2, 2, 0] && status.disruptedPods.keys == ["web-0"])
  }

  @Test("an eviction that deletes nothing is forgotten after two minutes, and so is its condition")
  func timeout() throws {
    try addPods(3)
    try addBudget("minAvailable: 2")
    let now = cluster.now.text

    try cluster.patch(
      PodDisruptionBudget.self, "web", subresource: "status", "status: {disruptedPods: {web-0: '\(now)'}}")
    try cluster.patch(
      Pod.self, "web-0", subresource: "status",
      "status: {conditions: [{type: DisruptionTarget, status: 'True', lastTransitionTime: '\(now)'}]}")
    try cluster.advance(by: .seconds(118))
    #expect(status.disruptionsAllowed == 0)
    try cluster.advance(by: .seconds(3))

    #expect(status.disruptionsAllowed == 1 && cluster.events.map(\.reason) == ["NotDeleted"])
    #expect(cluster.get(Pod.self, "web-0")?.status.condition("DisruptionTarget")?.status == .false)
  }

  @Test("a percentage follows the scale of the Deployment, not of its ReplicaSet")
  func deployment() throws {
    try cluster.addWorkload("Deployment", replicas: 5)
    try cluster.addWorkload("ReplicaSet", replicas: 4)
    let parent = OwnerReference(controller: try #require(cluster.get(Deployment.self, "web")))
    let set = try cluster.update(ReplicaSet.self, "web") { $0.metadata.ownerReferences = [parent] }
    try addPods(4, owner: OwnerReference(controller: set))
    try addBudget("maxUnavailable: 30%")
    #expect(counts == [5, 3, 4, 1])

    try cluster.patch(Deployment.self, "web", "spec: {replicas: 10}")
    try cluster.settle()
    #expect(counts == [10, 7, 4, 0])
    try cluster.delete(Deployment.self, "web")
    try cluster.settle()

    #expect(status.conditions.map(\.message) == [#"found no controllers for pod "web-0""#])
    #expect(try cluster.isAtRest())
  }

  @Test("missing pods, unmanaged pods and overlapping budgets are reported")
  func warnings() throws {
    try addBudget("minAvailable: 50%")
    try addBudget("minAvailable: 1", name: "other")
    try addPods(1)

    #expect(counts == [0, 0, 1, 0])
    #expect(Set(cluster.events.map(\.reason)) == ["NoPods", "UnmanagedPods", "MultiplePodDisruptionBudgets"])
  }

  @Test("a custom owner's scale is read through its subresource", arguments: [true, false])
  func customOwner(hasScale: Bool) throws {
    try addPods(
      3,
      owner: OwnerReference(
        yaml("{apiVersion: example.com/v1, kind: Widget, name: w, uid: u, controller: true}")))
    try addBudget("maxUnavailable: 2")
    #expect(status.conditions.map(\.message) == [#"no matches for kind "Widget" in group "example.com""#])
    var controller = DisruptionController()
    var cache = Cache(for: controller)
    for pod in cluster.list(Pod.self) { cache.put(pod) }
    let budget = try #require(cluster.get(PodDisruptionBudget.self, "web"))
    cache.put(budget)

    let plans = try controller.run(budget.key, in: ReconcileContext(cache: cache, now: cluster.now)) {
      request in
      if "\(request)" == "discovery" {
        return .success(try hasScale ? discovery() : discovery(subresources: ""))
      }
      #expect("\(request)" == "get widgets/scale default/w")
      return hasScale
        ? .success(try yaml("{metadata: {uid: u}, spec: {replicas: 4}}")) : .failure(.noSuchPath)
    }

    let written = PodDisruptionBudget(try #require(plans.last?.requests.first?.body)).status
    #expect(written.disruptionsAllowed == (hasScale ? 1 : 0) && plans.last?.requeueAfter == .seconds(30))
    #expect(
      written.conditions[0].message
        == (hasScale ? "" : "widgets.example.com does not implement the scale subresource"))
  }
}
