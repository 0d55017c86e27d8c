import KubeObject
import Testing

@testable import MachineMembership
@testable import MachineUpgrade

@Suite struct MachineRestartTests {
  @Test func `a machine is back once its servers work and its new kubelet has renewed the Lease`() {
    var restart = MachineRestart(ending: "first")
    var machine = UpgradeFacts.sample("master-1") { $0.leaseRenewal = "1" }
    #expect(restart.next(machine) == .request)

    (machine.report.restartRequest, machine.leaseRenewal) = ("first", "2")
    #expect(restart.next(machine) == .wait("tern.service has not started again"))

    (machine.report.start, machine.leaseRenewal) = ("second", "3")
    #expect(restart.next(machine) == .wait("its new kubelet has not renewed its Lease"))

    (machine.master, machine.leaseRenewal) = (.init(memberProblem: "behind"), "4")
    #expect(restart.next(machine) == .wait("its member is not ready: behind"))

    machine.master?.memberProblem = nil
    #expect(restart.next(machine) == .finish)
  }

  @Test func `a request is carried out once, and only into a program that runs`() {
    var report = UpgradeFacts.sample("node-1").report
    #expect(report.reaction(running: "0.3.0", installed: "0.4.0", start: "first") == nil)

    report.restartRequest = "first"

    #expect(report.reaction(running: "0.3.0", installed: "0.4.0", start: "first") == .restart)
    #expect(report.reaction(running: "0.3.0", installed: nil, start: "first") != .restart)
    let values = [
      "tern.dev/running-version": "0.4.0", "tern.dev/installed-version": "0.4.0",
      "tern.dev/start-id": "second", "tern.dev/report-response": "1",
    ]
    #expect(report.reaction(running: "0.4.0", installed: "0.4.0", start: "second") == .annotate(values))
  }

  @Test func `a node cannot put control characters on an administrator's terminal`() {
    let node: JSONValue = ["metadata": ["annotations": ["tern.dev/running-version": "\u{1B}[2J0.3.0\n"]]]

    #expect(UpgradeAnnotations(node: node).running == "[2J0.3.0")
  }
}
