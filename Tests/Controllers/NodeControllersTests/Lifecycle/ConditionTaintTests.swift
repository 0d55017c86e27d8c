import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

struct ConditionTaintTests {
  @Test func conditionsAndCordonsBecomeTaintsAndOtherTaintsStay() throws {
    let fleet = try NodeFleet(nodes: 1)
    try fleet.cluster.patch(
      Node.self, "n0", "spec: {unschedulable: true, taints: [{key: own, effect: NoSchedule}]}")
    try fleet.post("DiskPressure", "True", on: "n0")
    #expect(
      fleet.taints(of: "n0") == ["disk-pressure:NoSchedule", "own:NoSchedule", "unschedulable:NoSchedule"])

    try fleet.cluster.patch(Node.self, "n0", "spec: {unschedulable: false}")
    try fleet.post("DiskPressure", "False", on: "n0")
    #expect(fleet.taints(of: "n0") == ["own:NoSchedule"])
  }

  @Test func notReadyIsSwappedForUnreachableWithoutRestartingTheToleration() throws {
    let fleet = try NodeFleet(nodes: 3)
    try fleet.post("Ready", "False", on: "n0")
    #expect(fleet.taints(of: "n0") == ["not-ready:NoExecute", "not-ready:NoSchedule"])

    fleet.silent = ["n0"]
    try fleet.advance(5)
    #expect(fleet.taints(of: "n0") == ["unreachable:NoExecute", "unreachable:NoSchedule"])
    try fleet.advance(5.5)
    #expect(fleet.evictedPods == ["p0"])
  }

  @Test func betaLabelsFollowTheStableOnes() throws {
    let fleet = try NodeFleet(nodes: 1)
    try fleet.cluster.patch(
      Node.self, "n0", "metadata: {labels: {kubernetes.io/os: linux, beta.kubernetes.io/os: old}}")
    try fleet.advance(0)
    let labels = try #require(fleet.cluster.get(Node.self, "n0")).labels
    #expect(labels["beta.kubernetes.io/os"] == "linux")
    #expect(labels["beta.kubernetes.io/arch"] == nil)
  }

  @Test func nodesThatComeAndGoAreAnnounced() throws {
    let fleet = try NodeFleet(nodes: 1)
    try fleet.cluster.addNode("new")
    try fleet.advance(0.1)
    try fleet.cluster.delete(Node.self, "new")
    try fleet.advance(0.1)
    #expect(fleet.cluster.events.map(\.reason) == ["RegisteredNode", "RemovingNode"])
  }
}
