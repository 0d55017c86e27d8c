import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import Scheduler

@Suite struct ScoreTests {
  @Test func podsGoToTheEmptiestNodesByDefault() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3)
    for index in 0..<6 { try cluster.addPod("web-\(index)", cpu: "1") }
    try cluster.settle()

    #expect(cluster.podsByNode == ["n1": 2, "n2": 2, "n3": 2])
  }

  @Test func eachProfileSchedulesItsOwnPods() throws {
    let profiles = """
      profiles:
      - schedulerName: default-scheduler
      - schedulerName: packer
        pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}]
      """
    let cluster = try InMemoryCluster.withScheduler(nodes: 2, configuration: profiles)
    try cluster.addPod("first", cpu: "1", spec: "nodeName: n2")

    #expect(try cluster.schedule("packed", cpu: "1", spec: "schedulerName: packer") == "n2")
    #expect(try cluster.schedule("spread", cpu: "1") == "n1")
    #expect(try cluster.schedule("foreign", spec: "schedulerName: other") == "")
    #expect(cluster.events.map(\.source) == ["packer", "default-scheduler"])
  }

  @Test func thePodsOfAServiceAreSpreadByDefault() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    try cluster.addPod("ballast", cpu: "1", spec: "nodeName: n1")
    try cluster.addPod("peer", metadata: "labels: {app: web}", spec: "nodeName: n2")
    #expect(try cluster.schedule("before", metadata: "labels: {app: web}") == "n2")

    try cluster.apply(
      "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIP: None, selector: {app: web}}}")

    #expect(try cluster.schedule("after", metadata: "labels: {app: web}") == "n1")
  }

  @Test func aNodeThatHasALargeImageIsPreferred() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    try cluster.addPod("ballast", cpu: "1", spec: "nodeName: n1")
    try cluster.patch(
      Node.self, "n1", subresource: "status",
      "status: {images: [{names: ['app:latest'], sizeBytes: 900000000}]}")

    #expect(try cluster.schedule("web") == "n1")
  }

  @Test func theSeedBreaksTies() throws {
    let choices = try [1, 1, 2, 3, 4].map {
      try InMemoryCluster.withScheduler(nodes: 8, seed: $0).schedule("web")
    }

    #expect(choices[0] == choices[1])
    #expect(Set(choices).count > 1)
  }

  @Test(arguments: [(0, 20), (25, 60), (50, 100), (75, 50), (100, 0), (120, 0)])
  func aShapeIsInterpolated(requested: Int, score: Int) {
    let points = [(0, 20), (50, 100), (100, 0)].map { ScoringStrategy.Point(utilization: $0, score: $1) }

    #expect(
      ScoringStrategy.requestedToCapacityRatio(points).score(requested: requested, allocatable: 100) == score)
  }

  @Test(arguments: [
    (10, 0, 10), (150, 0, 100), (1000, 0, 420), (5000, 0, 500), (9000, 0, 450), (5000, 100, 5000),
  ])
  func largeClustersAreSampled(nodes: Int, percentage: Int, size: Int) {
    #expect(SchedulingAlgorithm.sampleSize(nodeCount: nodes, percentage: percentage) == size)
  }

  @Test(arguments: [(SchedulerBenchmark.PodKind.spread, 160), (.replicas, 160), (.antiAffinity, 150)])
  func samplingFindsEveryNodeThatFits(kind: SchedulerBenchmark.PodKind, bound: Int) {
    var benchmark = SchedulerBenchmark(
      nodes: 150, pods: 160, kind: kind, groupSize: 160, configuration: SchedulerConfiguration())

    #expect(benchmark.run() == bound)
  }
}
