import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

/// Rolling updates with late watches, lost requests and responses, and a controller manager that keeps
/// restarting.
struct RolloutFaultTests {
  private func roll<Workload: ResourceView>(
    _ type: Workload.Type, _ spec: String, nodes: Int = 0, seed: UInt64
  ) throws -> PodExtremes {
    let cluster = try InMemoryCluster.running(manifest("\(type)", spec), nodes: nodes, seed: seed)
    let manager = try #require(cluster.process("controller-manager"))
    let extremes = PodExtremes(of: cluster)
    manager.network.maxDelay = .milliseconds(50)
    (manager.network.requestLoss, manager.network.responseLoss) = (0.05, 0.1)

    for image in ["v2", "v3", "v1", "v4"] {
      try cluster.patch(
        type, "web", "spec: {template: {spec: {containers: [{name: main, image: \(image)}]}}}")
      manager.delayWatches(
        of: seed % 2 == 0 ? Pod.resource : Workload.resource, by: .seconds(1), for: .seconds(2))
      try cluster.advance(by: .milliseconds(1500 + 170 * seed))
      manager.restart()
      // A change of the workload gives new pod names, so the killed process's last requests must land first.
      try cluster.advance(by: .milliseconds(50))
    }
    try cluster.advance(by: .seconds(300))

    #expect(cluster.pods.map(\.image) == Array(repeating: "v4", count: 6))
    return extremes
  }

  @Test(arguments: UInt64(1)...4)
  func aDeploymentKeepsItsBounds(seed: UInt64) throws {
    let spec = "replicas: 6, strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 1}}"

    let extremes = try roll(Deployment.self, spec, seed: seed)

    #expect(extremes.mostPods <= 8 && extremes.fewestReady >= 5)
  }

  @Test(arguments: UInt64(1)...2)
  func aStatefulSetLosesOnePodAtATime(seed: UInt64) throws {
    #expect(try roll(StatefulSet.self, "replicas: 6", seed: seed).fewestReady == 5)
  }

  @Test(arguments: UInt64(1)...2)
  func aDaemonSetKeepsItsBounds(seed: UInt64) throws {
    let spec = "updateStrategy: {rollingUpdate: {maxUnavailable: 2}}"

    let extremes = try roll(DaemonSet.self, spec, nodes: 6, seed: seed)

    #expect(extremes.mostPods == 6 && extremes.fewestReady >= 4)
  }
}
