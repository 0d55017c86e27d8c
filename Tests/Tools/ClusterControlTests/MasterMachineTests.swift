import Testing

@testable import ClusterControl

@Suite struct MasterMachineTests {
  @Test func `a machine has the Nth server of each kind, and neither the balancer nor a node`() {
    let servers: [(String, ProcessList.Kind)] = [
      ("a", .master), ("b", .master), ("c", .master), ("apiserver-1", .apiserver),
      ("apiserver-2", .apiserver),
      ("balancer", .balancer), ("scheduler-1", .scheduler), ("controllers-1", .controllerManager),
      ("cloud-1", .cloudControllerManager), ("node-1", .node),
    ]
    let entries = servers.map { ProcessList.Entry(ServerProcess(name: $0.0, directory: $0.0), kind: $0.1) }
    let list = ProcessList(
      entries: entries, clusterArguments: [], workingDirectory: "/", dashboardAddress: nil)

    let names = MasterMachine.all(in: list).map { $0.entries.map(\.name) }

    #expect(
      names == [
        ["a", "apiserver-1", "scheduler-1", "controllers-1", "cloud-1"], ["b", "apiserver-2"], ["c"],
      ])
  }
}
