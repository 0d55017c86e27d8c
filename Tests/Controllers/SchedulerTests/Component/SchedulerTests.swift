import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@Suite struct SchedulerComponentTests {
  @Test func aPodCostsOneRequestAndOneEvent() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)

    #expect(try cluster.schedule("web") == "n1")

    #expect(cluster.takeWrites() == ["create pods/binding default/web"])
    #expect(cluster.events.map(\.message) == ["Successfully assigned default/web to n1"])
    #expect(
      cluster.metrics().contains(
        #"scheduler_schedule_attempts_total{profile="default-scheduler",result="scheduled"} 1"#))
  }

  @Test func anUnschedulablePodIsLeftAloneUntilSomethingCanHelpIt() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    try cluster.addPod("first", cpu: "3")
    _ = try cluster.schedule("second", cpu: "3")
    _ = (cluster.takeWrites(), cluster.takeEvents())

    try cluster.patch(Node.self, "n1", "metadata: {annotations: {note: unrelated}}")
    try cluster.addPod("small", spec: "nodeName: n1")
    try cluster.advance(by: .seconds(3600))
    #expect(cluster.metrics().contains(#"result="unschedulable"} 1"#))
    #expect(cluster.metrics().contains(#"scheduler_pending_pods{queue="unschedulable"} 1"#))
    cluster.process("scheduler")?.restart()
    try cluster.settle()
    #expect(cluster.takeWrites().isEmpty && cluster.events.isEmpty)

    try cluster.finish("first")
    #expect(try cluster.outcome("second") == "n1")
  }

  @Test func theMostImportantPodGetsTheFirstNode() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 0)
    #expect(try cluster.schedule("early", cpu: "3") == "no nodes available to schedule pods")
    try cluster.apply(
      "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}")
    _ = try cluster.schedule("critical", cpu: "3", spec: "priorityClassName: high")

    try cluster.addNode(number: 1)

    #expect(try cluster.outcome("critical") == "n1")
    #expect(!cluster.events.contains { $0.reason == "Preempted" })
  }

  @Test func aPodThatShrinksMakesRoomOnceItsKubeletHasFollowed() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    func status(cpu: Int) -> String {
      "status: {containerStatuses: [{name: app, resources: {requests: {cpu: '\(cpu)'}}}]}"
    }
    try cluster.addPod("large", cpu: "3", spec: "nodeName: n1")
    try cluster.patch(Pod.self, "large", subresource: "status", status(cpu: 3))
    _ = try cluster.schedule("waiting", cpu: "3")

    try cluster.patch(
      Pod.self, "large", subresource: "resize",
      "spec: {containers: [{name: app, resources: {requests: {cpu: '1'}}}]}")
    #expect(try cluster.outcome("waiting").contains("Insufficient cpu"))
    try cluster.patch(Pod.self, "large", subresource: "status", status(cpu: 1))

    #expect(try cluster.outcome("waiting") == "n1")
  }

  @Test func aGatedPodWaitsForItsGates() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    _ = try cluster.schedule("web", spec: "schedulingGates: [{name: example.com/quota}]")
    #expect(cluster.takeWrites().isEmpty)
    #expect(cluster.metrics().contains(#"scheduler_pending_pods{queue="gated"} 1"#))

    try cluster.update(Pod.self, "web") { $0.spec.schedulingGates = [] }

    #expect(try cluster.outcome("web") == "n1")
  }

  @Test func aRejectedBindingFreesTheRoomAndIsReported() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    cluster.intercept = {
      $0.subresource == "binding" && $0.name == "denied" ? .badRequest("not today") : nil
    }

    #expect(try cluster.schedule("denied", cpu: "3") == "running Bind plugin \"DefaultBinder\": not today")

    #expect(cluster.get(Pod.self, "denied")?.status.condition("PodScheduled")?.reason == "SchedulerError")
    #expect(try cluster.schedule("other", cpu: "3") == "n1")
  }

  @Test func aBindingThatKeepsFailingIsReportedAndThenSucceeds() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    let failure = #"failed calling webhook "a": webhook is down"#
    cluster.intercept = { $0.subresource == "binding" ? .internalError(failure) : nil }
    try cluster.addPod("web")
    try cluster.advance(by: .seconds(30))
    #expect(try cluster.outcome("web").hasSuffix("webhook is down"))

    cluster.intercept = nil
    try cluster.advance(by: .seconds(10))

    #expect(try cluster.outcome("web") == "n1")
  }

  @Test func aBindingForAnOlderVersionOfThePodIsRefused() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    cluster.process("scheduler")?.kill()
    try cluster.addPod("web")
    let pod = try #require(cluster.get(Pod.self, "web"))
    try cluster.patch(Pod.self, "web", "metadata: {labels: {changed: now}}")
    let binding = Binding.with {
      $0.metadata = pod.metadata
      $0.target.name = "n1"
    }

    let refusal = #expect(throws: APIStatus.self) {
      try cluster.send(.create(binding.json, subresource: "binding", of: pod))
    }

    #expect(refusal?.code == 409)
  }

  @Test func aNewLeaderWaitsForTheBindingsOfTheFormerOne() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 1)
    let standby = try cluster.startScheduler("standby", leads: false)
    cluster.process("scheduler")?.kill()
    try cluster.addPod("waiting", cpu: "3")
    try cluster.settle()
    standby.delayWatches(by: .seconds(1), for: .seconds(1))
    try cluster.addPod("bound", cpu: "3")
    try cluster.bind("bound", to: "n1")

    standby.becomeLeader()
    try cluster.advance(by: .seconds(5))

    #expect(try cluster.outcome("waiting").contains("Insufficient cpu"))
  }

  @Test(arguments: UInt64(1)...4)
  func lostRequestsAndTakeoversOvercommitNoNode(seed: UInt64) throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 3, seed: seed)
    let schedulers = [
      try #require(cluster.process("scheduler")), try cluster.startScheduler("standby", leads: false),
    ]
    for scheduler in schedulers {
      scheduler.network.maxDelay = .milliseconds(80)
      (scheduler.network.requestLoss, scheduler.network.responseLoss) = (0.2, 0.3)
    }
    for index in 0..<18 {
      try cluster.addPod("web-\(index)", cpu: "1")
      if index % 5 == 4 { try cluster.removePod("web-\(index - 2)") }
      try cluster.advance(by: .milliseconds(60))
      guard index % 6 == 5 else { continue }
      schedulers[index / 6 % 2].loseLeadership()
      try cluster.advance(by: .milliseconds(100))
      schedulers[1 - index / 6 % 2].becomeLeader()
    }
    try cluster.advance(by: .seconds(120))

    #expect(cluster.podsByNode == ["n1": 4, "n2": 4, "n3": 4, "": 3])
    for pod in cluster.list(Pod.self) {
      #expect(pod.status.condition("PodScheduled")?.status == ConditionStatus(!pod.spec.nodeName.isEmpty))
    }
    #expect(schedulers.allSatisfy { $0.component?.deadline == nil })
  }

  @Test func aRelistShowsWhatWasDeletedAndReplaced() throws {
    let cluster = try InMemoryCluster.withScheduler(nodes: 2)
    try cluster.addPod("replaced", cpu: "4", spec: "nodeName: n1")
    try cluster.addPod("deleted", cpu: "4", spec: "nodeName: n2")
    try cluster.settle()
    cluster.process("scheduler")?.breakWatches(for: .seconds(1), relists: true)
    for name in ["replaced", "deleted"] { try cluster.removePod(name) }
    for name in ["replaced", "new"] { try cluster.addPod(name, cpu: "4") }

    try cluster.advance(by: .seconds(2))

    #expect(cluster.podsByNode == ["n1": 1, "n2": 1])
  }
}
