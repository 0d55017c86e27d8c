import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@Suite struct PreemptionTests {
  private func cluster(nodes: Int) throws -> InMemoryCluster {
    let cluster = try InMemoryCluster.withScheduler(nodes: nodes)
    let classes = [
      ("low", "1"), ("medium", "10"), ("high", "100"), ("polite", "100, preemptionPolicy: Never"),
    ]
    for (name, value) in classes {
      try cluster.apply(
        "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: \(name)}, value: \(value)}")
    }
    return cluster
  }

  private func terminating(in cluster: InMemoryCluster) -> [String] {
    cluster.list(Pod.self).filter(\.isDeleting).map(\.name)
  }

  @Test func theLeastImportantPodsThatMakeRoomAreMarkedAndDeleted() throws {
    let cluster = try cluster(nodes: 2)
    try cluster.addPod("low", cpu: "2", spec: "nodeName: n1, priorityClassName: low")
    try cluster.addPod("medium", cpu: "2", spec: "nodeName: n1, priorityClassName: medium")
    try cluster.addPod("large", cpu: "4", spec: "nodeName: n2, priorityClassName: medium")

    _ = try cluster.schedule("urgent", cpu: "2", spec: "priorityClassName: high")

    #expect(terminating(in: cluster) == ["low"])
    let condition = cluster.get(Pod.self, "low")?.status.condition("DisruptionTarget")
    #expect(condition?.reason == "PreemptionByScheduler")
    #expect(condition?.message == "default-scheduler: preempting to accommodate a higher priority pod")
    let urgent = try #require(cluster.get(Pod.self, "urgent"))
    #expect(urgent.status.nominatedNodeName == "n1")
    #expect(cluster.events.contains { $0.message == "Preempted by pod \(urgent.uid) on node n1" })
    try cluster.removePod("low")
    #expect(try cluster.outcome("urgent") == "n1")
  }

  @Test func freedRoomIsKeptForTheNominatedPodAlsoAfterARestart() throws {
    let cluster = try cluster(nodes: 1)
    for name in ["one", "two"] {
      try cluster.addPod(name, cpu: "2", spec: "nodeName: n1, priorityClassName: low")
    }
    _ = try cluster.schedule("urgent", cpu: "4", spec: "priorityClassName: high")
    cluster.process("scheduler")?.restart()
    try cluster.removePod("one")

    #expect(
      try cluster.schedule("replacement", cpu: "2", spec: "priorityClassName: low").contains(
        "Insufficient cpu"))
    #expect(
      try cluster.outcome("urgent").hasSuffix("not eligible due to a terminating pod on the nominated node."))
    try cluster.removePod("two")
    #expect(try cluster.outcome("urgent") == "n1")
  }

  @Test func aMoreImportantPodTakesOverANomination() throws {
    let cluster = try cluster(nodes: 1)
    try cluster.addPod("low", cpu: "4", spec: "nodeName: n1, priorityClassName: low")
    _ = try cluster.schedule("medium", cpu: "4", spec: "priorityClassName: medium")

    _ = try cluster.schedule("high", cpu: "4", spec: "priorityClassName: high")
    try cluster.removePod("low")

    #expect(try cluster.outcome("high") == "n1")
    #expect(cluster.get(Pod.self, "medium")?.status.nominatedNodeName == "")
    #expect(cluster.events.count { $0.reason == "Preempted" } == 1)
  }

  @Test func aDisruptionBudgetIsViolatedOnlyIfThereIsNoOtherWay() throws {
    let cluster = try cluster(nodes: 2)
    try cluster.apply(
      """
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: db}
      spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}
      """)
    try cluster.addPod(
      "db", cpu: "4", metadata: "labels: {app: db}", spec: "nodeName: n1, priorityClassName: low")
    try cluster.addPod("web", cpu: "4", spec: "nodeName: n2, priorityClassName: medium")

    _ = try cluster.schedule("first", cpu: "4", spec: "priorityClassName: high")
    #expect(terminating(in: cluster) == ["web"])
    _ = try cluster.schedule("second", cpu: "4", spec: "priorityClassName: high")
    #expect(terminating(in: cluster) == ["db", "web"])
  }

  @Test func aPodWithAntiAffinityIsPreemptedForItsTerm() throws {
    let cluster = try cluster(nodes: 1)
    let apart = """
      affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
      [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}
      """
    try cluster.addPod("loner", spec: "nodeName: n1, priorityClassName: medium, \(apart)")
    try cluster.addPod("bystander", spec: "nodeName: n1, priorityClassName: low")

    _ = try cluster.schedule("web", metadata: "labels: {app: web}", spec: "priorityClassName: high")

    #expect(terminating(in: cluster) == ["loner"])
  }

  @Test func aPodThatMayNotPreemptWaits() throws {
    let cluster = try cluster(nodes: 1)
    try cluster.addPod("low", cpu: "4", spec: "nodeName: n1, priorityClassName: low")

    let outcome = try cluster.schedule("polite", spec: "priorityClassName: polite")

    #expect(outcome.hasSuffix("preemption: not eligible due to preemptionPolicy=Never."))
    #expect(terminating(in: cluster).isEmpty)
  }

  @Test func aFailedDeletionIsTriedAgain() throws {
    let cluster = try cluster(nodes: 1)
    try cluster.addPod("low", cpu: "4", spec: "nodeName: n1, priorityClassName: low")
    cluster.intercept = { $0.verbName == "delete" ? .internalError("disk full") : nil }
    _ = try cluster.schedule("urgent", spec: "priorityClassName: high")
    #expect(terminating(in: cluster).isEmpty)

    cluster.intercept = nil
    try cluster.advance(by: .seconds(2))

    #expect(terminating(in: cluster) == ["low"])
  }

  @Test func aPodPreemptsOnceThePodThatItMustBeNearHasArrived() throws {
    let cluster = try cluster(nodes: 1)
    try cluster.addPod("low", cpu: "4", spec: "nodeName: n1, priorityClassName: low")
    let term = "{labelSelector: {matchLabels: {app: db}}, topologyKey: kubernetes.io/hostname}"
    let affinity = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [\(term)]}}"
    _ = try cluster.schedule("urgent", cpu: "2", spec: "priorityClassName: high, \(affinity)")
    #expect(terminating(in: cluster).isEmpty)

    _ = try cluster.schedule(
      "db", metadata: "labels: {app: db}", spec: "nodeName: n1, priorityClassName: high")

    #expect(terminating(in: cluster) == ["low"])
  }
}
