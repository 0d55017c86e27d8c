import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

extension InMemoryCluster {
  fileprivate func taint(_ node: String, _ key: String, _ effect: TaintEffect) throws {
    let taint = Taint.with { ($0.key, $0.effect) = (key, effect) }
    try update(Node.self, node) { $0.spec.taints = [taint] }
    try settle()
  }

  fileprivate var occupiedNodes: [String] { pods.compactMap(DaemonTemplate.targetNode).sorted() }
}

struct DaemonSetControllerTests {
  private func running(_ spec: String = "", podSpec: String = "", nodes: Int) throws -> InMemoryCluster {
    try .running(manifest("DaemonSet", spec, podSpec: podSpec), nodes: nodes)
  }

  @Test func followsNodesAndTheirLabels() throws {
    let cluster = try running(podSpec: "nodeSelector: {disk: ssd}", nodes: 2)
    #expect(cluster.pods.isEmpty)

    try cluster.addNode("new", labels: ["disk": "ssd"])
    try cluster.update(Node.self, "node-1") { $0.metadata.labels["disk"] = "ssd" }
    try cluster.settle()
    #expect(cluster.occupiedNodes == ["new", "node-1"])

    try cluster.update(Node.self, "new") { $0.metadata.labels["disk"] = nil }
    try cluster.settle()
    cluster.takeWrites()
    try cluster.advance(by: .seconds(3600))
    let expected: DaemonSetStatus = try view(
      """
      {desiredNumberScheduled: 1, currentNumberScheduled: 1, updatedNumberScheduled: 1, numberReady: 1,
       numberAvailable: 1, observedGeneration: 1}
      """)
    #expect(try cluster.web(DaemonSet.self).status == expected)
    #expect(cluster.occupiedNodes == ["node-1"] && cluster.takeWrites().isEmpty)
  }

  @Test func leavesOutAnArbiterWhateverItTolerates() throws {
    let cluster = try running(podSpec: "tolerations: [{operator: Exists}]", nodes: 1)

    try cluster.addNode("arbiter", labels: ["tern.dev/arbiter": "true"])
    try cluster.settle()

    #expect(cluster.occupiedNodes == ["node-0"])
    #expect(try cluster.web(DaemonSet.self).status.desiredNumberScheduled == 1)
  }

  @Test func onlyAnUntoleratedNoExecuteTaintRemovesAPod() throws {
    let cluster = try running(nodes: 3)

    try cluster.taint("node-0", "node.kubernetes.io/unreachable", .noExecute)
    try cluster.taint("node-1", "dedicated", .noSchedule)
    try cluster.taint("node-2", "dedicated", .noExecute)

    let status = try cluster.web(DaemonSet.self).status
    #expect(cluster.occupiedNodes == ["node-0", "node-1"])
    #expect([status.desiredNumberScheduled, status.numberMisscheduled] == [1, 1])
    #expect(cluster.pods[0].spec.tolerations.allSatisfy { $0.tolerationSeconds == nil })
  }

  @Test func anUnboundPodHoldsItsNodeAndGoesWithIt() throws {
    let cluster = try running(nodes: 0)
    cluster.kubelet = nil

    try cluster.addNode("new")
    try cluster.settle()
    #expect(cluster.occupiedNodes == ["new"] && cluster.pods[0].spec.nodeName.isEmpty)

    try cluster.delete(Node.self, "new")
    try cluster.settle()
    #expect(cluster.pods.isEmpty)
  }

  @Test(arguments: [(0, 2), (2, 0)])
  func rollingUpdateKeepsItsBounds(surge: Int, unavailable: Int) throws {
    let limits = "{maxSurge: \(surge), maxUnavailable: \(unavailable)}"
    let cluster = try running("updateStrategy: {rollingUpdate: \(limits)}", nodes: 5)
    let extremes = PodExtremes(of: cluster)

    try cluster.setImage(DaemonSet.self, "broken")
    #expect(cluster.pods.count { $0.image == "broken" } == 2)
    try cluster.setImage(DaemonSet.self, "v2")

    #expect(cluster.pods.map(\.image) == Array(repeating: "v2", count: 5))
    #expect(extremes.mostPods == 5 + surge && extremes.fewestReady == 5 - unavailable)
  }

  @Test(arguments: [("create", [String]()), ("delete", ["new", "node-0"])])
  func creationsAndDeletionsFailIndependently(refused: String, occupied: [String]) throws {
    let cluster = try running(nodes: 1)
    cluster.intercept = {
      $0.verbName == refused ? APIStatus(code: 403, reason: "Forbidden", message: "no") : nil
    }

    try cluster.addNode("new")
    try cluster.taint("node-0", "dedicated", .noExecute)

    #expect(cluster.occupiedNodes == occupied)
  }

  @Test func aRollbackRestartsOnlyTheUpdatedPods() throws {
    let cluster = try running(nodes: 3)
    let first = Set(cluster.pods.map(\.uid))
    try cluster.setImage(DaemonSet.self, "broken")

    try cluster.setImage(DaemonSet.self, "v1")

    #expect(first.intersection(cluster.pods.map(\.uid)).count == 2)
    #expect(try cluster.web(DaemonSet.self).status.updatedNumberScheduled == 3)
    #expect(cluster.list(ControllerRevision.self).map(\.revision).sorted() == [2, 3])
  }

  @Test func onDeleteKeepsOldPodsAndTheirRevisions() throws {
    let cluster = try running("updateStrategy: {type: OnDelete}, revisionHistoryLimit: 0", nodes: 2)
    for image in ["v2", "v3"] { try cluster.setImage(DaemonSet.self, image) }

    try cluster.delete(Pod.self, cluster.pods[0].name)
    try cluster.settle()

    #expect(cluster.pods.map(\.image).sorted() == ["v1", "v3"])
    #expect(cluster.list(ControllerRevision.self).map(\.revision).sorted() == [1, 3])
  }

  @Test func failedPodsAreReplacedEverMoreSlowly() throws {
    let cluster = try running(nodes: 1)
    var lifetimes: [Int] = []

    for _ in 0..<4 {
      let name = cluster.pods[0].name
      try cluster.finish(name, exitCode: 1)
      try cluster.settle()
      var seconds = 0
      while cluster.get(Pod.self, name) != nil, seconds < 10 {
        try cluster.advance(by: .seconds(1))
        seconds += 1
      }
      lifetimes.append(seconds)
    }

    #expect(lifetimes == [0, 1, 2, 4])
    #expect(cluster.events.count { $0.reason == "FailedDaemonPod" } == 4)
  }

  @Test func duplicateRevisionsMergeWithoutARestart() throws {
    let cluster = try running(nodes: 1)
    let uid = cluster.pods[0].uid
    try cluster.create(
      cluster.list(ControllerRevision.self)[0].with {
        ($0.metadata.name, $0.metadata.uid, $0.metadata.resourceVersion, $0.revision) = ("copy", "", "", 2)
        $0.metadata.labels[RevisionHistory.podLabel] = "copy"
      })
    try cluster.settle()
    #expect(cluster.list(ControllerRevision.self).count == 2)

    try cluster.change(DaemonSet.self, "metadata: {labels: {touched: x}}")

    #expect(cluster.list(ControllerRevision.self).map(\.name) == ["copy"])
    #expect(cluster.pods.map { [$0.uid, $0.labels[RevisionHistory.podLabel]] } == [[uid, "copy"]])
  }

  @Test func aLargeClusterIsFilledInBurstsAndHeartbeatsQueueNothing() throws {
    var controller = DaemonSetController()
    var cache = Cache(for: controller)
    let set: DaemonSet = try view(manifest("DaemonSet"))
    cache.put(set)
    for index in 0..<5000 { cache.put(Node.with { $0.metadata.name = "node-\(index)" }) }

    let plan = controller.reconcile(set.key, in: ReconcileContext(cache: cache, now: InMemoryCluster.epoch))
    let heartbeat = cache.put(
      try view("{metadata: {name: node-1}, status: {conditions: [{type: Ready}]}}") as Node)

    #expect(plan.requests.count { "\($0)".hasPrefix("create pods") } == 250)
    #expect(plan.requests.last?.body.map { DaemonSet($0).status.desiredNumberScheduled } == 5000)
    #expect(Watches(of: controller).keys(for: heartbeat, in: cache).isEmpty)
  }
}
