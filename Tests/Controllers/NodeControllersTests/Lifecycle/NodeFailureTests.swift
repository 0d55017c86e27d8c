import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

struct NodeFailureTests {
  @Test func healthyNodesCauseNoRequests() throws {
    let fleet = try NodeFleet(nodes: 3)
    var requests = 0
    fleet.cluster.onRequest = { if !$0.sender.process.isEmpty { requests += 1 } }
    try fleet.advance(20)
    #expect(requests == 0)
  }

  @Test func aDeadNodeIsDetectedWithinItsLeaseAndEvictedAfterTheToleration() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n1"]

    try fleet.advance(3.8)
    #expect(fleet.readiness(of: "n1") == .ready)

    try fleet.advance(0.2)
    let conditions = try #require(fleet.cluster.get(Node.self, "n1")).status.conditions
    #expect(conditions.map(\.status) == [.unknown, .unknown, .unknown, .unknown])
    #expect(conditions.prefix(2).map(\.reason) == ["NodeStatusUnknown", "NodeStatusNeverUpdated"])
    #expect(fleet.taints(of: "n1") == ["unreachable:NoExecute", "unreachable:NoSchedule"])
    #expect(fleet.cluster.list(Pod.self).map(\.isReady) == [true, false, true])
    #expect(fleet.cluster.takeEvents().map(\.reason) == ["NodeNotReady", "NodeNotReady"])

    try fleet.advance(9.7)
    #expect(fleet.evictedPods == [])
    try fleet.advance(0.6)
    #expect(fleet.evictedPods == ["p1"])

    fleet.cluster.takeWrites()
    try fleet.advance(20)
    #expect(fleet.cluster.takeWrites() == [])
  }

  @Test func aNodeThatReturnsInTimeKeepsItsPods() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n1"]
    try fleet.advance(8)

    fleet.silent = []
    try fleet.post("Ready", "True", on: "n1")
    try fleet.advance(15)

    #expect(fleet.taints(of: "n1") == [])
    #expect(fleet.evictedPods == [])
    #expect(fleet.cluster.events.last?.message == "Cancelling deletion of Pod default/p1")
  }

  @Test func upstreamsKubeletKeepsItsFiftySeconds() throws {
    let fleet = try NodeFleet(nodes: 3, leaseSeconds: 40)
    fleet.silent = ["n1"]
    try fleet.advance(48.5)
    #expect(fleet.readiness(of: "n1") == .ready)
    try fleet.advance(1)
    #expect(fleet.readiness(of: "n1") == .unreachable)
  }

  @Test func aShortLeaseDoesNotOverrideALengthenedGracePeriod() throws {
    var settings = NodeControllerSet.Settings()
    settings.nodeMonitorGracePeriod = .seconds(100)
    let fleet = try NodeFleet(nodes: 3, leaseSeconds: 20, settings: settings)
    fleet.silent = ["n1"]
    try fleet.advance(90)
    #expect(fleet.readiness(of: "n1") == .ready)
    try fleet.advance(15)
    #expect(fleet.readiness(of: "n1") == .unreachable)
  }

  @Test func aNodeThatNeverReportsGetsTheStartupGracePeriod() throws {
    let fleet = try NodeFleet(nodes: 2, leaseSeconds: 40)
    try fleet.cluster.apply("{apiVersion: v1, kind: Node, metadata: {name: new}}")
    try fleet.advance(59)
    #expect(fleet.readiness(of: "new") == .unreported)
    try fleet.advance(2)
    #expect(fleet.cluster.get(Node.self, "new")?.readyCondition?.reason == "NodeStatusNeverUpdated")
  }

  @Test func podsStayReadyUntilANodeThatReportsAFaultFallsSilent() throws {
    let fleet = try NodeFleet(nodes: 3)
    try fleet.post("Ready", "False", on: "n1")
    try fleet.advance(0.1)
    #expect(fleet.cluster.get(Pod.self, "p1")?.isReady == true)
    #expect(!fleet.cluster.takeEvents().contains { $0.reason == "NodeNotReady" })

    fleet.silent = ["n1"]
    try fleet.advance(5)
    #expect(fleet.cluster.get(Pod.self, "p1")?.isReady == false)
  }

  @Test func thePodsOfANodeThatShutsDownAreMarked() throws {
    let fleet = try NodeFleet(nodes: 3)
    try fleet.cluster.patch(
      Node.self, "n1", subresource: "status",
      "status: {conditions: [{type: Ready, status: 'False', message: node is shutting down}]}")
    try fleet.advance(0.1)
    #expect(fleet.cluster.get(Pod.self, "p1")?.isReady == false)
  }

  @Test func aPodThatArrivesOnADeadNodeIsMarkedToo() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n1"]
    try fleet.advance(5)
    try fleet.addPod("late", on: "n1")
    try fleet.advance(0.1)
    #expect(fleet.cluster.get(Pod.self, "late")?.isReady == false)
  }

  @Test(arguments: [true, false])
  func twoMinutesWithoutAControlPlaneChangeNothing(losesLeadership: Bool) throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.cluster.stopControlPlane(for: .seconds(120))
    fleet.silent = ["n0", "n1", "n2"]
    if losesLeadership { fleet.manager.loseLeadership() }
    try fleet.advance(120)
    if losesLeadership { fleet.manager.becomeLeader() }

    // The kubelets find their way back one by one.
    for (delay, node) in [(4.0, "n0"), (2, "n1"), (2, "n2")] {
      try fleet.advance(delay)
      fleet.silent.remove(node)
    }
    try fleet.advance(15)

    #expect(fleet.cluster.takeWrites() == [])
  }

  @Test func shortOutagesAndFailoversCauseNoFalseVerdict() throws {
    let fleet = try NodeFleet(nodes: 3)
    for round in 0..<12 {
      if round % 3 == 0 { fleet.manager.restart() }
      fleet.cluster.stopControlPlane(for: .milliseconds(500 * round))
      try fleet.advance(0.5 * Double(round) + 1.3)
    }
    #expect(fleet.cluster.takeWrites() == [])
  }

  @Test func aDeadNodeIsFoundDespiteRepeatedOutages() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n1"]
    for _ in 0..<10 {
      fleet.cluster.stopControlPlane(for: .milliseconds(600))
      try fleet.advance(3)
    }
    #expect(["n0", "n1", "n2"].map(fleet.readiness) == [.ready, .unreachable, .ready])
  }

  @Test func aStaleWatchCausesNoVerdict() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.manager.delayWatches(of: Lease.resource, by: .seconds(60), for: .seconds(60))
    try fleet.advance(40)
    #expect(fleet.cluster.takeWrites() == [])
  }

  @Test func aPauseOfTheControllerCausesNoVerdict() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n1"]
    try fleet.advance(3)
    fleet.manager.pause()
    fleet.silent = []
    try fleet.advance(20)
    fleet.manager.resume()
    try fleet.advance(10)
    #expect(fleet.cluster.takeWrites() == [])
  }

  @Test func nothingIsEvictedWhileMostNodesAreSilent() throws {
    let fleet = try NodeFleet(nodes: 3, tolerationSeconds: 0)
    fleet.silent = ["n0", "n1"]
    try fleet.advance(40)
    #expect(["n0", "n1", "n2"].map(fleet.readiness) == [.unreachable, .unreachable, .ready])
    #expect(fleet.evictedPods == [])

    fleet.silent = ["n1"]
    try fleet.post("Ready", "True", on: "n0")
    try fleet.advance(9)
    #expect(fleet.evictedPods == [])
    try fleet.advance(2)
    #expect(fleet.evictedPods == ["p1"])
  }

  @Test func nothingIsEvictedWhileOnlyAnArbiterIsReady() throws {
    let fleet = try NodeFleet(nodes: 3, tolerationSeconds: 0)
    try fleet.cluster.patch(Node.self, "n2", "metadata: {labels: {tern.dev/arbiter: 'true'}}")

    for node in ["n0", "n1"] { try fleet.post("Ready", "False", on: node) }
    try fleet.advance(60)

    #expect(fleet.evictingNodes == [])
  }

  @Test func aRunningEvictionIsCalledOffWhenMostNodesFallSilent() throws {
    let fleet = try NodeFleet(nodes: 3, tolerationSeconds: 30)
    fleet.silent = ["n0"]
    try fleet.advance(5)
    #expect(fleet.evictingNodes == ["n0"])
    fleet.silent = ["n0", "n1"]
    try fleet.advance(40)
    #expect(fleet.evictingNodes == [])
    #expect(fleet.evictedPods == [])
  }

  @Test func aNodeThatDiesAfterAGeneralFaultIsTaintedAtOnce() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.silent = ["n0", "n1", "n2"]
    try fleet.advance(15)
    fleet.silent = []
    for node in ["n0", "n1", "n2"] { try fleet.post("Ready", "True", on: node) }
    try fleet.advance(2)

    fleet.silent = ["n1"]
    try fleet.advance(4.3)
    #expect(fleet.evictingNodes == ["n1"])
  }

  @Test func aRenewalQueuesNothing() {
    var controller = NodeLifecycleController(.init())
    var context = ReconcileContext(cache: Cache(for: controller), now: Timestamp(seconds: 0))
    func lease(_ second: Int64) -> Lease {
      Lease([
        "metadata": ["namespace": "kube-node-lease", "name": "n"],
        "spec": ["renewTime": .string(Timestamp(seconds: second).microText)],
      ])
    }
    _ = controller.observe(context.cache.put(Node(["metadata": ["name": "n"]])), in: context)
    _ = controller.reconcile(NodeLifecycleController.monitorKey, in: context)

    context.uptime = .seconds(10)
    #expect(controller.observe(context.cache.put(lease(10)), in: context) == [])
    #expect(
      controller.reconcile(NodeLifecycleController.monitorKey, in: context).requeueAfter == .seconds(30))
  }

  @Test func nodesOfAZoneAreTaintedOneInTenSeconds() throws {
    let fleet = try NodeFleet(nodes: 5)
    fleet.silent = ["n0", "n1"]
    try fleet.advance(13)
    #expect(fleet.evictingNodes == ["n0"])
    try fleet.advance(2)
    #expect(fleet.evictingNodes == ["n0", "n1"])
  }

  @Test func aNewLeaderTaintsANodeThatItsPredecessorMarked() throws {
    let fleet = try NodeFleet(nodes: 3)
    fleet.manager.kill()
    fleet.silent = ["n1"]
    try fleet.post("Ready", "Unknown", on: "n1")
    fleet.manager.restart()
    try fleet.advance(4.5)
    #expect(fleet.evictingNodes == ["n1"])
    #expect(fleet.cluster.get(Pod.self, "p1")?.isReady == false)
  }
}
