import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

struct StatefulSetControllerTests {
  private let claims = """
    volumeClaimTemplates: [
      {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}]
    """

  private func running(_ spec: String) throws -> InMemoryCluster {
    try .running(manifest("StatefulSet", spec))
  }

  @Test func givesEachPodItsIdentityAndClaim() throws {
    let cluster = try running("replicas: 2, serviceName: db, ordinals: {start: 9}, \(claims)")
    #expect(cluster.takePodWrites() == ["create web-9", "create web-10"])

    try cluster.advance(by: .seconds(3600))

    let (pod, status) = (
      try #require(cluster.get(Pod.self, "web-10")), try cluster.web(StatefulSet.self).status
    )
    #expect(
      [pod.spec.hostname, pod.spec.subdomain, pod.labels[StatefulIdentity.indexLabel]] == [
        "web-10", "db", "10",
      ])
    #expect(pod.spec.volumes.map(\.persistentVolumeClaim?.claimName) == ["data-web-10"])
    #expect(cluster.list(PersistentVolumeClaim.self, labels: ["app": "web"]).count == 2)
    #expect(status.currentRevision == pod.labels[RevisionHistory.podLabel] && status.currentReplicas == 2)
    #expect(cluster.events.first?.message == "Create Claim data-web-9 Pod web-9 in StatefulSet web success")
    #expect(cluster.takeWrites().isEmpty)
  }

  @Test func orderedScalingHaltsAtAnUnhealthyPod() throws {
    let cluster = try running("replicas: 3")
    try cluster.setReady("web-0", false)
    cluster.takeWrites()

    try cluster.change(StatefulSet.self, "spec: {replicas: 4}")
    try cluster.change(StatefulSet.self, "spec: {replicas: 1}")
    #expect(cluster.takePodWrites().isEmpty)

    try cluster.setReady("web-0")
    try cluster.settle()
    #expect(cluster.takePodWrites() == ["delete web-2", "delete web-1"])
  }

  @Test func anUnhealthySurplusPodWaitsForThoseBelowIt() throws {
    let cluster = try running("replicas: 3")
    for name in ["web-0", "web-2"] { try cluster.setReady(name, false) }

    try cluster.change(StatefulSet.self, "spec: {replicas: 0}")
    #expect(cluster.pods.count == 3)

    try cluster.setReady("web-0")
    try cluster.settle()
    #expect(cluster.pods.isEmpty)
  }

  @Test func parallelScalingDoesNotWait() throws {
    let cluster = try running("replicas: 1, podManagementPolicy: Parallel")
    cluster.kubelet?.starts = { _ in false }

    try cluster.change(StatefulSet.self, "spec: {replicas: 4}")
    #expect(cluster.pods.count == 4)
    try cluster.change(StatefulSet.self, "spec: {replicas: 0}")
    #expect(cluster.pods.isEmpty)
  }

  @Test(arguments: ["podManagementPolicy: Parallel", "updateStrategy: {type: RollingUpdate}", ""])
  func updatesOnePodAtATimeFromTheTop(spec: String) throws {
    let cluster = try running("replicas: 2, \(spec)")
    let extremes = PodExtremes(of: cluster)
    cluster.takeWrites()

    try cluster.setImage(StatefulSet.self, "v2")

    let status = try cluster.web(StatefulSet.self).status
    #expect(cluster.takePodWrites() == ["delete web-1", "create web-1", "delete web-0", "create web-0"])
    #expect(status.currentRevision == status.updateRevision && extremes.fewestReady == 1)
  }

  @Test func podsBelowThePartitionKeepTheOldRevision() throws {
    let cluster = try running("replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}")
    try cluster.setImage(StatefulSet.self, "v2")

    try cluster.finish("web-0", exitCode: 1)
    try cluster.settle()

    let status = try cluster.web(StatefulSet.self).status
    #expect(cluster.pods.map(\.image) == ["v1", "v1", "v2"])
    #expect([status.readyReplicas, status.currentReplicas, status.updatedReplicas] == [3, 2, 1])
  }

  @Test func onDeleteUpdatesOnlyDeletedPods() throws {
    let cluster = try running("replicas: 2, updateStrategy: {type: OnDelete}")
    try cluster.setImage(StatefulSet.self, "v2")

    try cluster.delete(Pod.self, "web-0")
    try cluster.settle()

    #expect(cluster.pods.map(\.image) == ["v2", "v1"])
  }

  @Test(arguments: [(false, 1), (true, 3)])
  func maxUnavailableFollowsItsGate(isOn: Bool, replaced: Int) throws {
    var settings = WorkloadControllerSet.Settings()
    settings.honorsStatefulSetMaxUnavailable = isOn
    let spec =
      "replicas: 5, podManagementPolicy: Parallel, updateStrategy: {rollingUpdate: {maxUnavailable: 3}}"
    let cluster = try InMemoryCluster.running(manifest("StatefulSet", spec), settings: settings)

    try cluster.setImage(StatefulSet.self, "broken")

    #expect(cluster.pods.count { $0.image == "broken" } == replaced)
  }

  @Test func minReadySecondsSpacesThePods() throws {
    let cluster = try running("replicas: 3, minReadySeconds: 10")

    try cluster.advance(by: .seconds(15))

    #expect(cluster.pods.count == 2)
    #expect(try cluster.web(StatefulSet.self).status.availableReplicas == 1)
  }

  @Test func aRollbackRenumbersItsRevisionAndOldOnesExpire() throws {
    let cluster = try running("replicas: 1, revisionHistoryLimit: 1")

    for image in ["v2", "v3", "v2"] { try cluster.setImage(StatefulSet.self, image) }

    let revisions = cluster.list(ControllerRevision.self).sorted { $0.revision < $1.revision }
    #expect(revisions.map(\.revision) == [3, 4])
    #expect(revisions.map { RevisionData.template(of: $0)?.spec.containers[0].image } == ["v3", "v2"])
  }

  @Test(arguments: [
    ("Retain", "Retain", ["", ""]), ("Delete", "Retain", ["web", "web"]),
    ("Retain", "Delete", ["", "web-1"]),
    ("Delete", "Delete", ["web", "web-1"]),
  ])
  func theRetentionPolicyOwnsTheClaims(whenDeleted: String, whenScaled: String, owners: [String]) throws {
    let cluster = try running("replicas: 2, \(claims)")
    let policy =
      "persistentVolumeClaimRetentionPolicy: {whenDeleted: \(whenDeleted), whenScaled: \(whenScaled)}"
    try cluster.change(StatefulSet.self, "spec: {\(policy)}")

    try cluster.change(StatefulSet.self, "spec: {replicas: 1}")

    #expect(cluster.list(PersistentVolumeClaim.self).map { $0.controller?.name ?? "" } == owners)
  }

  @Test func takingBackAScaleDownKeepsTheClaimsBehindAnUnhealthyPod() throws {
    let cluster = try running(
      "replicas: 3, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, \(claims)")
    func owners() -> [String] { cluster.list(PersistentVolumeClaim.self).map { $0.controller?.name ?? "" } }
    cluster.kubelet?.finishesDeletions = false
    try cluster.change(StatefulSet.self, "spec: {replicas: 1}")
    #expect(owners() == ["", "web-1", "web-2"])
    try cluster.setReady("web-0", false)

    try cluster.change(StatefulSet.self, "spec: {replicas: 3}")

    #expect(owners() == ["", "", ""])
  }

  @Test func aRefusedClaimDoesNotHoldUpThePodsThatHaveTheirs() throws {
    let cluster = try running("replicas: 0, podManagementPolicy: Parallel, \(claims)")
    let refusal = APIStatus(code: 403, reason: "Forbidden", message: "exceeded quota")
    cluster.intercept = { ["data-web-2", "data-web-3"].contains($0.key.name) ? refusal : nil }

    try cluster.change(StatefulSet.self, "spec: {replicas: 4}")

    #expect(cluster.pods.map(\.name) == ["web-0", "web-1"])
  }

  @Test func aPodWaitsUntilTheClaimOfItsPredecessorIsGone() throws {
    let cluster = try running(
      "replicas: 1, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, \(claims)")
    try cluster.change(StatefulSet.self, "spec: {replicas: 0}")

    try cluster.change(StatefulSet.self, "spec: {replicas: 1}")
    #expect(cluster.pods.isEmpty)

    try cluster.update(PersistentVolumeClaim.self, "data-web-0") { $0.metadata.finalizers = [] }
    try cluster.delete(PersistentVolumeClaim.self, "data-web-0")
    try cluster.settle()
    #expect(cluster.pods.count == 1)
    #expect(cluster.list(PersistentVolumeClaim.self).map(\.controller) == [nil])
  }

  @Test func aRecreatedSetAdoptsItsPodsAndRevisionsAndRestoresTheirLabels() throws {
    let cluster = try running("replicas: 2")
    let uids = cluster.pods.map(\.uid)
    try cluster.delete(StatefulSet.self, "web")
    try cluster.orphan(Pod.self)
    try cluster.orphan(ControllerRevision.self)
    try cluster.update(Pod.self, "web-1") { $0.metadata.labels[StatefulIdentity.podNameLabel] = nil }

    try cluster.apply(manifest("StatefulSet", "replicas: 2"))
    try cluster.settle()

    let set = try cluster.web(StatefulSet.self)
    #expect(cluster.pods.filter(set.controls).map(\.uid) == uids)
    #expect(cluster.list(ControllerRevision.self).map(set.controls) == [true])
    #expect(cluster.pods.map { $0.labels[StatefulIdentity.podNameLabel] } == ["web-0", "web-1"])
  }

  @Test(arguments: [("Parallel", 500), ("OrderedReady", 1)])
  func theLargestSetTakesBoundedPasses(policy: String, created: Int) throws {
    let spec = "replicas: 2147483647, ordinals: {start: 2147483647}, podManagementPolicy: \(policy)"
    let set: StatefulSet = try view(manifest("StatefulSet", spec))
    var controller = StatefulSetController()
    var cache = Cache(for: controller)
    cache.put(set)

    let plan = controller.reconcile(set.key, in: ReconcileContext(cache: cache, now: InMemoryCluster.epoch))

    #expect(plan.requests.count { "\($0)".hasPrefix("create pods") } == created)
  }
}
