import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

struct RolloutTests {
  /// A Deployment with the image v1 and these ReplicaSets, of which the last is the new one.
  private func rollout(
    replicas: Int, surge: String, unavailable: String, formerTotal: Int? = nil,
    _ sets: [(size: Int, pods: Int, available: Int)], edit: (inout [ReplicaSet]) -> Void = { _ in }
  ) throws -> Rollout {
    let strategy = "strategy: {rollingUpdate: {maxSurge: \(surge), maxUnavailable: \(unavailable)}}"
    let deployment: Deployment = try view(manifest("Deployment", "replicas: \(replicas), \(strategy)"))
    var all = sets.enumerated().map { index, counts in
      ReplicaSet.with {
        $0.metadata.name = "web-\(index)"
        $0.metadata.annotations[DeploymentAnnotation.revision] = String(index + 1)
        $0.metadata.annotations[DeploymentAnnotation.maxReplicas] = formerTotal.map(String.init)
        $0.spec.replicas = counts.size
        if index == sets.count - 1 { $0.spec.template = deployment.spec.template }
        $0.status.replicas = counts.pods
        $0.status.availableReplicas = counts.available
      }
    }
    edit(&all)
    return Rollout(deployment, sets: all)
  }

  private func sizesAfterStep(_ rollout: Rollout) throws -> [Int] {
    var rollout = rollout
    rollout.stepRollingUpdate(new: try #require(rollout.newIndex))
    return rollout.sets.map(\.size)
  }

  @Test(arguments: [
    (10, "25%", "25%", 13, 8), (3, "0", "10%", 3, 2), (2, "1", "5", 3, 0), (0, "25%", "25%", 0, 0),
    (2_147_483_647, "2147483647", "0", 2_147_483_647, 2_147_483_647),
  ])
  func bounds(replicas: Int, surge: String, unavailable: String, maxTotal: Int, minAvailable: Int) throws {
    let bounds = try rollout(replicas: replicas, surge: surge, unavailable: unavailable, []).bounds

    #expect([bounds.maxTotal, bounds.minAvailable] == [maxTotal, minAvailable])
  }

  @Test func surgeCountsPodsThatAreStillToBeDeleted() throws {
    let lagging = try rollout(replicas: 10, surge: "2", unavailable: "2", [(8, 10, 10), (2, 2, 0)])
    let caughtUp = try rollout(replicas: 10, surge: "2", unavailable: "2", [(8, 8, 8), (2, 2, 0)])

    #expect(try sizesAfterStep(lagging) == [8, 2])
    #expect(try sizesAfterStep(caughtUp) == [8, 4])
  }

  @Test func aStatusOfAnOlderSpecStopsEveryStep() throws {
    let stale = try rollout(replicas: 10, surge: "2", unavailable: "2", [(8, 8, 8), (2, 2, 2)]) {
      $0[0].metadata.generation = 2
    }

    #expect(try sizesAfterStep(stale) == [8, 2])
  }

  @Test func unavailableOldPodsGoBeforeAvailableOnes() throws {
    let rollout = try rollout(replicas: 10, surge: "3", unavailable: "2", [(8, 8, 8), (3, 3, 0), (2, 2, 1)])

    #expect(try sizesAfterStep(rollout) == [7, 0, 2])
  }

  @Test func oldPodsThatMayRecoverStayWhileTheNewOnesAreUnavailable() throws {
    let rollout = try rollout(replicas: 10, surge: "3", unavailable: "2", [(10, 10, 4), (3, 3, 0)])

    #expect(try sizesAfterStep(rollout) == [8, 3])
  }

  @Test(arguments: [
    (30, [20, 13]), (5, [5, 3]), (0, [0, 0]), (2_147_483_647, [1_321_528_398, 825_955_249]),
  ])
  func scalingKeepsTheProportions(replicas: Int, sizes: [Int]) throws {
    var rollout = try rollout(
      replicas: replicas, surge: "3", unavailable: "2", formerTotal: 13, [(8, 8, 8), (5, 5, 0)])

    rollout.scale()

    #expect(rollout.sets.map(\.size) == sizes)
  }

  @Test func longNamesStayValid() throws {
    var deployment: Deployment = try view(manifest("Deployment"))
    deployment.metadata.name = String(repeating: "a", count: 253)

    #expect(Rollout(deployment, sets: []).makeNewSet(size: 1).name.count == 253)
  }

  @Test func theRevisionHistoryDropsItsOldestEntries() {
    var set = ReplicaSet()

    for number in 1000...1500 { set.raiseRevision(to: number) }

    let history = set.annotations[DeploymentAnnotation.revisionHistory] ?? ""
    #expect(history.count == 1999 && history.hasPrefix("1100,") && history.hasSuffix(",1499"))
  }
}
