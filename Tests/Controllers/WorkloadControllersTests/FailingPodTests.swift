import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

struct FailingPodTests {
  /// A cluster whose pods stay pending.
  private func cluster(_ kind: String, _ spec: String) throws -> InMemoryCluster {
    try .running(
      manifest(kind, spec, podSpec: "nodeName: node-0").replacing("image: v1", with: "image: broken"),
      nodes: 1)
  }

  /// Ends each pod within half a second, and returns how many there were in a minute.
  private func endPods(of cluster: InMemoryCluster, by end: (Pod) throws -> Void) throws -> Int {
    var count = 0
    for _ in 0..<120 {
      for pod in cluster.pods where pod.isActive {
        try end(pod)
        count += 1
      }
      try cluster.advance(by: .milliseconds(500))
    }
    return count
  }

  private func rejectPods(of cluster: InMemoryCluster, phase: String = "Failed") throws -> Int {
    try endPods(of: cluster) {
      try cluster.patch(
        Pod.self, $0.name, subresource: "status", "status: {phase: \(phase), reason: OutOfcpu}")
    }
  }

  @Test(
    arguments: ["Deployment", "ReplicationController", "StatefulSet", "DaemonSet"], ["Failed", "Succeeded"])
  func `a pod that keeps ending is replaced ever more slowly`(kind: String, phase: String) throws {
    let cluster = try cluster(kind, "")

    let count = try rejectPods(of: cluster, phase: phase)
    try cluster.advance(by: .seconds(70))

    #expect((6...9).contains(count))
    #expect(cluster.pods.count { $0.isActive } == 1)
  }

  @Test func `one pod is tried after a back-off, and the others follow it`() throws {
    let cluster = try cluster("ReplicaSet", "replicas: 10")

    let count = try rejectPods(of: cluster)
    try cluster.advance(by: .seconds(80))

    #expect((14...16).contains(count))
    #expect(cluster.pods.count { $0.isActive } == 10)
  }

  @Test(arguments: ["ReplicaSet", "StatefulSet"])
  func `a pod that a taint keeps evicting is replaced ever more slowly`(kind: String) throws {
    let cluster = try cluster(kind, "")
    let mark =
      "status: {conditions: [{type: DisruptionTarget, status: 'True', reason: DeletionByTaintManager}]}"

    let count = try endPods(of: cluster) {
      try cluster.patch(Pod.self, $0.name, subresource: "status", mark)
      try cluster.delete(Pod.self, $0.name)
    }

    #expect((6...9).contains(count))
  }
}
