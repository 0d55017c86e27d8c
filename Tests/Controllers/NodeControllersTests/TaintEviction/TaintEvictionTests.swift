import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

struct TaintEvictionTests {
  private func cluster(tolerations: String) throws -> InMemoryCluster {
    let cluster = try InMemoryCluster(controllers: [TaintEvictionController(.init())])
    try cluster.addNode("n1")
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: p}
      spec: {nodeName: n1, containers: [{name: c, image: i}], tolerations: \(tolerations)}
      """)
    try cluster.settle()
    try cluster.patch(
      Node.self, "n1", "spec: {taints: [{key: k, effect: NoExecute, timeAdded: '\(cluster.now.text)'}]}")
    return cluster
  }

  private func cluster(seconds: Int) throws -> InMemoryCluster {
    try cluster(tolerations: "[{key: k, operator: Exists, effect: NoExecute, tolerationSeconds: \(seconds)}]")
  }

  private static func taint(_ key: String) -> Taint { Taint.with { ($0.key, $0.effect) = (key, .noExecute) } }

  private func isEvicted(in cluster: InMemoryCluster, after seconds: Int) throws -> Bool {
    try cluster.advance(by: .seconds(seconds))
    return try #require(cluster.get(Pod.self, "p")).isDeleting
  }

  @Test func aPodWithoutTolerationIsMarkedAndDeletedAtOnce() throws {
    let cluster = try cluster(tolerations: "[]")
    try cluster.settle()
    #expect(cluster.takeWrites() == ["update pods/status default/p", "delete pods default/p"])
    #expect(
      cluster.get(Pod.self, "p")?.status.condition("DisruptionTarget")?.reason == "DeletionByTaintManager")
    #expect(cluster.events.map(\.message) == ["Marking for deletion Pod default/p"])
  }

  @Test func theFirstMatchingTolerationCountsWithOrWithoutAKey() {
    let rules: [(key: String, effect: TaintEffect)] = [
      ("a", .noSchedule), ("a", ""), ("a", .noExecute), ("", .noExecute), ("b", .noExecute),
    ]
    let tolerations = NoExecuteTolerations(
      rules.enumerated().map { index, rule in
        Toleration.with {
          ($0.key, $0.effect) = rule
          $0.operator = "Exists"
          $0.tolerationSeconds = .init(index)
        }
      })
    #expect(tolerations.duration(under: Self.taint("a")) == .seconds(1))
    #expect(tolerations.duration(under: Self.taint("b")) == .seconds(3))
  }

  @Test func aTolerationWithoutSecondsOrWithTheMostIsForEver() throws {
    #expect(try !isEvicted(in: cluster(tolerations: "[{key: k, operator: Exists}]"), after: 100_000))
    #expect(try !isEvicted(in: cluster(seconds: .max), after: 100_000))
    #expect(try isEvicted(in: cluster(seconds: .min), after: 0))
  }

  @Test func aFailoverDoesNotRestartTheTimer() throws {
    let cluster = try cluster(seconds: 300)
    try cluster.advance(by: .seconds(200))
    cluster.process("controller-manager")?.restart()
    #expect(try !isEvicted(in: cluster, after: 99))
    #expect(try isEvicted(in: cluster, after: 3))
  }

  @Test(arguments: [true, false])
  func aTimerThatEndsInAnOutageLeavesAGracePeriod(restarts: Bool) throws {
    let cluster = try cluster(seconds: 100)
    try cluster.advance(by: .seconds(90))
    cluster.stopControlPlane(for: .seconds(20))
    try cluster.advance(by: .seconds(20))
    if restarts { cluster.process("controller-manager")?.restart() }
    #expect(try !isEvicted(in: cluster, after: 49))
    #expect(try isEvicted(in: cluster, after: 30))
  }

  @Test func aTaintThatOnlyTheCacheStillShowsEvictsNothing() throws {
    let cluster = try cluster(seconds: 10)
    try cluster.advance(by: .seconds(5))
    cluster.process("controller-manager")?.delayWatches(by: .seconds(30), for: .seconds(30))
    try cluster.update(Node.self, "n1") { $0.spec.taints = [] }
    #expect(try !isEvicted(in: cluster, after: 60))
  }

  @Test func aLaterTaintGetsItsWholeToleration() throws {
    let cluster = try cluster(
      tolerations: """
        [{key: k, operator: Exists, effect: NoExecute, tolerationSeconds: 86400},
            {key: later, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]
        """)
    try cluster.advance(by: .seconds(1000))
    try cluster.update(Node.self, "n1") { $0.spec.taints.append(Self.taint("later")) }
    #expect(try !isEvicted(in: cluster, after: 299))
    #expect(try isEvicted(in: cluster, after: 2))
  }

  @Test func aNodeThatGoesFromNotReadyToUnreachableKeepsItsTimer() throws {
    let cluster = try cluster(tolerations: "[{operator: Exists, effect: NoExecute, tolerationSeconds: 100}]")
    try cluster.update(Node.self, "n1") { $0.spec.taints = [Self.taint(ConditionTaints.notReady)] }
    try cluster.advance(by: .seconds(60))
    try cluster.update(Node.self, "n1") { $0.spec.taints = [Self.taint(ConditionTaints.unreachable)] }
    #expect(try !isEvicted(in: cluster, after: 39))
    #expect(try isEvicted(in: cluster, after: 2))
  }

  @Test func aChangedTolerationCountsFromTheSameStart() throws {
    let cluster = try cluster(seconds: 300)
    try cluster.advance(by: .seconds(20))
    try cluster.update(Pod.self, "p") { $0.spec.tolerations[0].tolerationSeconds = 30 }
    #expect(try !isEvicted(in: cluster, after: 9))
    #expect(try isEvicted(in: cluster, after: 2))
  }
}
