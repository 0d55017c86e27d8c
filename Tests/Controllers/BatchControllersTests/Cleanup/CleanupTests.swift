import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import BatchControllers

@Suite("Cleanup")
struct CleanupTests {
  @Test("a finished Job is deleted in the foreground after its time to live, which can be extended")
  func timeToLive() throws {
    let scenario = try BatchScenario(job: "ttlSecondsAfterFinished: 10")
    try scenario.cluster.advance(by: .seconds(60))
    try scenario.finish()

    try scenario.patchJob("ttlSecondsAfterFinished: 30")
    try scenario.cluster.advance(by: .seconds(28))
    #expect(scenario.cluster.get(Job.self, "work")?.isDeleting == false)
    try scenario.cluster.advance(by: .seconds(2))

    #expect(scenario.cluster.get(Job.self, "work")?.metadata.finalizers == ["foregroundDeletion"])
  }

  @Test("beyond the threshold evicted pods go first, and then the oldest")
  func threshold() throws {
    let scenario = try BatchScenario { $0.terminatedPodThreshold = 2 }
    for name in ["running", "z-oldest", "b", "a", "evicted"] {
      try scenario.addPod(name)
      try scenario.cluster.advance(by: .seconds(1))
    }

    try scenario.cluster.patch(
      Pod.self, "evicted", subresource: "status", "status: {phase: Failed, reason: Evicted}")
    for name in ["z-oldest", "b", "a"] { try scenario.cluster.finish(name) }
    try scenario.cluster.advance(by: .seconds(21))

    #expect(scenario.pods.map(\.name) == ["a", "b", "running"])
  }

  @Test("the pods of a deleted node fail and are deleted after the quarantine")
  func orphans() throws {
    let scenario = try BatchScenario()
    try scenario.addPod("plain")
    try scenario.addPod("held", finalizers: "example.com/hold")
    scenario.cluster.kubelet = nil

    try scenario.cluster.delete(Node.self, "n1")
    try scenario.cluster.advance(by: .seconds(39))
    #expect(scenario.active.count == 2)
    try scenario.cluster.advance(by: .seconds(3))

    #expect(scenario.pods.map(\.name) == ["held"] && scenario.pods[0].status.phase == .failed)
    #expect(scenario.pods[0].status.condition("DisruptionTarget")?.reason == "DeletionByPodGC")
    #expect(try scenario.isAtRest())
  }

  @Test("a node that exists keeps its pods, even if the cache does not show it", arguments: [true, false])
  func returningNode(isCacheStale: Bool) throws {
    let scenario = try BatchScenario()
    try scenario.addPod("plain")
    try scenario.cluster.delete(Node.self, "n1")
    try scenario.cluster.advance(by: .seconds(20))

    if isCacheStale { scenario.manager.delayWatches(of: Node.resource, by: .seconds(100), for: .seconds(5)) }
    try scenario.cluster.addNode("n1")

    #expect(try scenario.isAtRest() && scenario.active.count == 1)
  }

  @Test("a terminating pod without a node fails at the next sweep")
  func unscheduled() throws {
    let scenario = try BatchScenario()
    scenario.cluster.kubelet = nil
    try scenario.addPod("held", finalizers: "example.com/hold")

    try scenario.cluster.delete(Pod.self, "held")
    try scenario.cluster.advance(by: .seconds(5))
    #expect(scenario.pods.map(\.status.phase) == [.pending])
    try scenario.cluster.advance(by: .seconds(15))

    #expect(scenario.pods.map(\.status.phase) == [.failed])
    #expect(try scenario.isAtRest())
  }

  @Test("terminating pods are removed from a node that is out of service and not ready")
  func outOfService() throws {
    let scenario = try BatchScenario()
    for name in ["leaving", "staying"] { try scenario.addPod(name) }
    scenario.cluster.kubelet = nil
    try scenario.cluster.delete(Pod.self, "leaving")

    try scenario.cluster.patch(
      Node.self, "n1", "spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}")
    try scenario.cluster.settle()
    #expect(scenario.pods.count == 2)
    try scenario.cluster.patch(
      Node.self, "n1", subresource: "status", "status: {conditions: [{type: Ready, status: Unknown}]}")
    try scenario.cluster.settle()

    #expect(scenario.pods.map(\.name) == ["staying"])
  }
}

extension BatchScenario {
  fileprivate func addPod(_ name: String, finalizers: String = "") throws {
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: \(name), finalizers: [\(finalizers)]}
      spec: {restartPolicy: Never, containers: [{name: main, image: app}]}
      """)
    try cluster.settle()
  }
}
