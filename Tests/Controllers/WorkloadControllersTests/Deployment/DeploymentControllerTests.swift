import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

extension InMemoryCluster {
  /// The ReplicaSets by revision, as in `v1:0`: the image and the size.
  fileprivate var sets: [String] {
    list(ReplicaSet.self).sorted { $0.revision ?? 0 < $1.revision ?? 0 }
      .map { "\($0.spec.template.spec.containers[0].image):\($0.size)" }
  }

  fileprivate func reason(of type: String = "Progressing") throws -> String? {
    try web(Deployment.self).status.conditions.first { $0.type == type }?.reason
  }
}

struct DeploymentControllerTests {
  private func running(_ spec: String) throws -> InMemoryCluster {
    try .running(manifest("Deployment", spec))
  }

  @Test func becomesPodsAndThenRests() throws {
    let cluster = try running("replicas: 3")
    cluster.takeWrites()

    try cluster.advance(by: .seconds(3600))

    let (deployment, set) = (try cluster.web(Deployment.self), cluster.list(ReplicaSet.self)[0])
    #expect(deployment.annotations[DeploymentAnnotation.revision] == "1")
    #expect(deployment.status.availableReplicas == 3 && deployment.status.terminatingReplicas == 0)
    #expect(
      deployment.status.conditions.map(\.reason) == ["MinimumReplicasAvailable", "NewReplicaSetAvailable"])
    #expect(set.name == "web-\(cluster.pods[0].labels["pod-template-hash"] ?? "")")
    #expect(set.annotations[DeploymentAnnotation.maxReplicas] == "4")
    #expect(cluster.events.contains { $0.message == "Scaled up replica set \(set.name) from 0 to 3" })
    #expect(cluster.takeWrites().isEmpty)
  }

  @Test(arguments: [(1, 0), (0, 1), (2, 3)])
  func rollingUpdateKeepsItsBounds(surge: Int, unavailable: Int) throws {
    let limits = "{maxSurge: \(surge), maxUnavailable: \(unavailable)}"
    let cluster = try running("replicas: 6, strategy: {rollingUpdate: \(limits)}")
    let extremes = PodExtremes(of: cluster)

    try cluster.setImage(Deployment.self, "broken")
    try cluster.setImage(Deployment.self, "v2")

    #expect(cluster.sets == ["v1:0", "broken:0", "v2:6"])
    #expect(extremes.mostPods == 6 + surge && extremes.fewestReady == 6 - unavailable)
    #expect(try cluster.reason() == "NewReplicaSetAvailable")
  }

  @Test func recreateWaitsForTerminatingPods() throws {
    let cluster = try running("replicas: 2, strategy: {type: Recreate}")
    cluster.kubelet?.finishesDeletions = false

    try cluster.setImage(Deployment.self, "v2")
    #expect(cluster.sets == ["v1:0"])
    #expect(try cluster.web(Deployment.self).status.terminatingReplicas == 2)

    cluster.kubelet?.finishesDeletions = true
    try cluster.settle()
    #expect(cluster.pods.map(\.image) == ["v2", "v2"])
  }

  @Test func aPausedDeploymentScalesButDoesNotRollOutOrTimeOut() throws {
    let cluster = try running("replicas: 2")

    try cluster.change(Deployment.self, "spec: {paused: true, replicas: 3}")
    try cluster.setImage(Deployment.self, "v2")
    try cluster.advance(by: .seconds(3600))
    #expect(cluster.sets == ["v1:3"])
    #expect(try cluster.reason() == "DeploymentPaused")

    try cluster.change(Deployment.self, "spec: {paused: false}")
    #expect(cluster.sets == ["v1:0", "v2:3"])
  }

  @Test func aStuckRolloutScalesProportionallyAndTimesOut() throws {
    let cluster = try running(
      "replicas: 10, progressDeadlineSeconds: 60, strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 2}}"
    )
    try cluster.setImage(Deployment.self, "broken")
    #expect(cluster.sets == ["v1:8", "broken:5"])

    try cluster.change(Deployment.self, "spec: {replicas: 30}")
    #expect(cluster.sets == ["v1:20", "broken:13"])

    try cluster.advance(by: .seconds(59))
    #expect(try cluster.reason() == "ReplicaSetUpdated")
    try cluster.advance(by: .seconds(3))
    #expect(try cluster.reason() == "ProgressDeadlineExceeded")
  }

  @Test func returningToATemplateReusesItsReplicaSet() throws {
    let cluster = try running("replicas: 1")
    try cluster.setImage(Deployment.self, "v2")

    try cluster.setImage(Deployment.self, "v1")

    #expect(cluster.sets == ["v2:0", "v1:1"])
    #expect(try cluster.web(Deployment.self).annotations[DeploymentAnnotation.revision] == "3")
    #expect(
      cluster.list(ReplicaSet.self).compactMap { $0.annotations[DeploymentAnnotation.revisionHistory] } == [
        "1"
      ])
  }

  @Test(arguments: [
    ("0", "DeploymentRollback", "v1"), ("1", "DeploymentRollback", "v1"),
    ("2", "DeploymentRollbackTemplateUnchanged", "v2"), ("9", "DeploymentRollbackRevisionNotFound", "v2"),
  ])
  func theAnnotationRollsBack(revision: String, reason: String, image: String) throws {
    let cluster = try running("replicas: 1")
    try cluster.setImage(Deployment.self, "v2")

    try cluster.change(
      Deployment.self, "metadata: {annotations: {deprecated.deployment.rollback.to: '\(revision)'}}")

    #expect(cluster.pods.map(\.image) == [image])
    #expect(cluster.events.count { $0.reason == reason } == 1)
    #expect(try cluster.web(Deployment.self).annotations[DeploymentAnnotation.rollbackTo] == nil)
  }

  @Test func keepsALimitedHistory() throws {
    let cluster = try running("replicas: 1, revisionHistoryLimit: 1")

    for image in ["v2", "v3", "v4"] { try cluster.setImage(Deployment.self, image) }

    #expect(cluster.sets == ["v3:0", "v4:1"])
  }

  @Test func adoptsAReplicaSetWithAnotherHashWithoutRestartingPods() throws {
    let foreign = manifest("ReplicaSet", "replicas: 2").replacing(
      "app: web", with: "app: web, pod-template-hash: abc")
    let cluster = try InMemoryCluster.running(
      foreign.replacing("{name: web}", with: "{name: old, labels: {app: web}}"))
    cluster.takeWrites()

    try cluster.apply(manifest("Deployment", "replicas: 2"))
    try cluster.settle()

    #expect(cluster.takePodWrites().isEmpty)
    #expect(cluster.list(ReplicaSet.self).map(\.controller?.kind) == ["Deployment"])
    #expect(try cluster.reason() == "NewReplicaSetAvailable")
  }

  @Test func aTakenNameRaisesTheCollisionCount() throws {
    let cluster = try running("replicas: 1")

    try cluster.update(ReplicaSet.self, cluster.list(ReplicaSet.self)[0].name) {
      $0.metadata.labels["app"] = "other"
    }
    try cluster.settle()

    #expect(try cluster.web(Deployment.self).status.collisionCount == 1)
    #expect(cluster.list(ReplicaSet.self).count { $0.controller != nil } == 1)
  }

  @Test(arguments: [
    ("replicasets", "Progressing", "ReplicaSetCreateError"), ("pods", "ReplicaFailure", "FailedCreate"),
  ])
  func aRefusedCreationBecomesACondition(resource: String, type: String, reason: String) throws {
    let cluster = try running("replicas: 1")
    cluster.intercept = {
      "\($0)".hasPrefix("create \(resource)") ? APIStatus(code: 403, reason: "Forbidden", message: "no") : nil
    }

    try cluster.setImage(Deployment.self, "v2")
    #expect(try cluster.reason(of: type) == reason)

    cluster.intercept = nil
    try cluster.advance(by: .seconds(10))
    #expect(try cluster.web(Deployment.self).status.conditions.allSatisfy { $0.status == .true })
    #expect(try cluster.reason(of: "ReplicaFailure") == nil)
    #expect(cluster.pods.map(\.image) == ["v2"])
  }
}
