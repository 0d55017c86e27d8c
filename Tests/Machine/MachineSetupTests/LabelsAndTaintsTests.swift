import Host
import KubeObject
import MachineState
import Testing

struct LabelsAndTaintsTests {
  private func machine(_ kind: MachineConfiguration.Kind) throws -> MachineConfiguration {
    MachineConfiguration(kind: kind, name: "a", address: try #require(IPAddress("10.0.0.1")))
  }

  @Test func theyBecomeArgumentsOnceHoweverOftenASetupRuns() throws {
    var node = try machine(.node)
    let given = try LabelsAndTaints(
      labels: ["topology.kubernetes.io/zone=b,disk=", "gpu=1"], taints: ["gpu=1:NoSchedule", "gpu:NoExecute"])

    for each in [given, given, LabelsAndTaints()] { each.apply(to: &node) }

    #expect(
      node.arguments[.node] == [
        "--node-labels=disk=,gpu=1,topology.kubernetes.io/zone=b",
        "--kubelet-arg=--register-with-taints=gpu:NoExecute,gpu=1:NoSchedule",
      ])
    #expect(try MachineConfiguration.parse(node.encoded()) == node)
  }

  @Test func aMasterStillRegistersWithItsOwnTaint() throws {
    var master = try machine(.master)
    LabelsAndTaints().apply(to: &master)
    #expect(master.arguments.isEmpty)

    try LabelsAndTaints(labels: [], taints: ["a:NoSchedule"]).apply(to: &master)

    let taints = "a:NoSchedule,node-role.kubernetes.io/control-plane:NoSchedule"
    #expect(master.arguments[.node] == ["--kubelet-arg=--register-with-taints=" + taints])
  }

  @Test(arguments: [
    "", "a", "=b", "a=b=c", "a=b c", "a=1,a=2", "node-role.kubernetes.io/worker=",
    "node-restriction.kubernetes.io/a=b", "x.k8s.io/a=b",
  ])
  func aBadLabelIsRefused(label: String) {
    #expect(throws: CommandFailure.self) { try LabelsAndTaints(labels: [label], taints: []) }
  }

  @Test(arguments: [
    "", "a=b", ":NoSchedule", "a:noschedule", "a=b c:NoExecute", "a=1:NoExecute,a=2:NoExecute",
    "node-role.kubernetes.io/control-plane:NoSchedule",
  ])
  func aBadTaintIsRefused(taint: String) {
    #expect(throws: CommandFailure.self) { try LabelsAndTaints(labels: [], taints: [taint]) }
  }
}
