import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

struct ReplicaControllerTests {
  private let strayPod = """
    apiVersion: v1
    kind: Pod
    metadata: {name: stray, labels: {app: web}}
    spec: {containers: [{name: main, image: v0}]}
    """

  /// Plans for a ReplicaSet that the API server never saw.
  private func plan(replicas: Int, pods: [Pod] = [], hasTurn: Bool = true) throws -> ReconcilePlan<
    ReplicaController<ReplicaSet>.Step
  > {
    var set: ReplicaSet = try view(manifest("ReplicaSet", "replicas: \(replicas)"))
    (set.metadata.namespace, set.metadata.uid, set.metadata.resourceVersion) = ("default", "u", "7")
    let controller = ReplicaController<ReplicaSet>()
    var cache = Cache(for: controller)
    cache.put(set)
    for pod in pods { cache.put(pod) }
    var context = ReconcileContext(cache: cache, now: InMemoryCluster.epoch)
    context.hasTurn = hasTurn
    return controller.reconcile(set.key, in: context)
  }

  @Test func waitsForATurnOnlyWithSeveralPodsToCreate() throws {
    let (one, several) = (try plan(replicas: 1, hasTurn: false), try plan(replicas: 2, hasTurn: false))

    #expect(one.requests.count == 1 && !one.waitsForTurn)
    #expect(several.requests.isEmpty && several.waitsForTurn)
  }

  @Test func keepsItsCountsCurrentAndScalesDownWithoutATurn() throws {
    var pod: Pod = try view(strayPod)
    pod.metadata.namespace = "default"
    pod.metadata.ownerReferences = [.with { ($0.uid, $0.controller) = ("u", true) }]

    let plan = try plan(replicas: 5, pods: [pod], hasTurn: false)

    #expect(plan.waitsForTurn)
    #expect(plan.requests.map(\.subresource) == ["status"])
    #expect(ReplicaSet(try #require(plan.requests.first?.body)).status.replicas == 1)
    let other = pod.with { $0.metadata.name = "other" }
    #expect(try self.plan(replicas: 0, pods: [pod, other], hasTurn: false).requests.count == 2)
  }

  @Test func everyReplicaSetOfABurstGetsItsTurn() throws {
    // given more ReplicaSets than can have a turn at once, which a new leader finds together
    let cluster = try InMemoryCluster.running(manifest("ReplicaSet", "replicas: 0"))
    for number in 0..<20 {
      try cluster.apply(manifest("ReplicaSet", "replicas: 2").replacing("web", with: "web\(number)"))
    }
    cluster.process("controller-manager")?.restart()

    try cluster.settle()

    #expect(cluster.pods.count == 40)
    #expect(cluster.list(ReplicaSet.self).count { $0.status.readyReplicas == 2 } == 20)
  }

  @Test func replacesDeletedAndFailedPodsAndThenRests() throws {
    let cluster = try InMemoryCluster.running(manifest("ReplicaSet", "replicas: 3"))
    let first = cluster.pods

    try cluster.delete(Pod.self, first[0].name)
    try cluster.finish(first[1].name, exitCode: 1)
    try cluster.settle()
    cluster.takeWrites()
    try cluster.advance(by: .seconds(3600))

    let names = Set(cluster.pods.filter(\.isActive).map(\.name))
    #expect(names.count == 3)
    #expect(names.intersection(first.map(\.name)) == [first[2].name])
    let expected: ReplicaSetStatus = try view(
      """
      {replicas: 3, fullyLabeledReplicas: 3, readyReplicas: 3, availableReplicas: 3, terminatingReplicas: 0,
       observedGeneration: 1}
      """)
    #expect(try cluster.web(ReplicaSet.self).status == expected)
    #expect(cluster.takeWrites().isEmpty)
  }

  @Test func replicationControllerScalesBothWays() throws {
    let cluster = try InMemoryCluster.running(manifest("ReplicationController", "replicas: 4"))
    #expect(cluster.pods.map(\.controller?.kind) == Array(repeating: "ReplicationController", count: 4))

    try cluster.change(ReplicationController.self, "spec: {replicas: 1}")
    cluster.takeWrites()
    cluster.process("controller-manager")?.restart()
    try cluster.settle()

    #expect(try cluster.web(ReplicationController.self).status.readyReplicas == 1)
    #expect(
      cluster.events.count { $0.reason == "SuccessfulDelete" && $0.source == "replication-controller" } == 3)
    #expect(cluster.takeWrites().isEmpty)
  }

  @Test func adoptsAndReleasesByLabels() throws {
    let cluster = try InMemoryCluster.running(strayPod + "\n---\n" + manifest("ReplicaSet", "replicas: 1"))
    #expect(cluster.pods.map(\.name) == ["stray"])
    #expect(cluster.pods[0].controller?.name == "web")

    try cluster.update(Pod.self, "stray") { $0.metadata.labels["app"] = "debug" }
    try cluster.settle()

    #expect(cluster.pods.map { $0.controller != nil } == [false, true])
  }

  @Test func reportsAFailureUntilCreationSucceeds() throws {
    let cluster = try InMemoryCluster.running(manifest("ReplicaSet", "replicas: 0"))
    cluster.intercept = {
      $0.verbName == "create" ? APIStatus(code: 403, reason: "Forbidden", message: "exceeded quota") : nil
    }

    try cluster.change(ReplicaSet.self, "spec: {replicas: 100}")
    let condition = try #require(try cluster.web(ReplicaSet.self).status.conditions.first)
    #expect(
      [condition.type, condition.reason, condition.message] == [
        "ReplicaFailure", "FailedCreate", "exceeded quota",
      ])
    #expect(cluster.events.last?.message == "Error creating: exceeded quota")
    #expect(cluster.takePodWrites().count < 20)

    cluster.intercept = nil
    try cluster.change(ReplicaSet.self, "spec: {replicas: 2}")
    try cluster.advance(by: .seconds(5))
    #expect(try cluster.web(ReplicaSet.self).status.conditions.isEmpty)
    #expect(cluster.pods.count == 2)
  }

  @Test func podsBecomeAvailableWithoutAnEvent() throws {
    let cluster = try InMemoryCluster.running(manifest("ReplicaSet", "replicas: 2, minReadySeconds: 10"))

    try cluster.advance(by: .seconds(9))
    #expect(try cluster.web(ReplicaSet.self).status.availableReplicas == 0)
    try cluster.advance(by: .seconds(1))
    #expect(try cluster.web(ReplicaSet.self).status.availableReplicas == 2)
  }

  @Test func deletesTheCheapestPodAndCountsItAsTerminating() throws {
    let cluster = try InMemoryCluster.running(manifest("ReplicaSet", "replicas: 5"))
    cluster.kubelet?.finishesDeletions = false
    let cheapest = cluster.pods[3].name
    try cluster.update(Pod.self, cheapest) { $0.metadata.annotations[PodDeletionOrder.costAnnotation] = "-1" }

    try cluster.change(ReplicaSet.self, "spec: {replicas: 4}")

    #expect(cluster.pods.filter(\.isDeleting).map(\.name) == [cheapest])
    #expect(try cluster.web(ReplicaSet.self).status.terminatingReplicas == 1)
  }

  @Test func createsAtMostOneBurst() throws {
    let names = try plan(replicas: Int(Int32.max)).requests.map(\.key.name)

    #expect(Set(names).count == 500)
    #expect(names.allSatisfy { $0.hasPrefix("web-") && $0.count == 9 })
  }

  @Test func aNewLeaderPicksTheNamesThatTheFormerOneHasYetToCreate() throws {
    let former = try plan(replicas: 5).requests.compactMap(\.body).map { Pod($0) }

    let requests = try plan(replicas: 5, pods: [former[0], former[3]]).requests

    #expect(requests.map(\.key.name) == [former[1].name, former[2].name, former[4].name])
  }
}
