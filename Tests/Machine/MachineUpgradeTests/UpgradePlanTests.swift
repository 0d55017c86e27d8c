import Testing

@testable import MachineMembership
@testable import MachineUpgrade

extension UpgradeFacts {
  /// A healthy machine that runs 0.3.0, has 0.4.0 installed, and has just said so.
  static func sample(_ name: String, _ change: (inout Self) -> Void = { _ in }) -> Self {
    var machine = Self(name: name, master: name.hasPrefix("master") ? MasterHealth() : nil, isReady: true)
    (machine.report.running, machine.report.installed, machine.report.start) = ("0.3.0", "0.4.0", "first")
    (machine.report.reportRequest, machine.report.reportResponse) = ("1", "1")
    change(&machine)
    return machine
  }
}

@Suite struct UpgradePlanTests {
  private func plan(_ machines: [UpgradeFacts], skipping: Set<String> = [], downgrade: Bool = false)
    -> UpgradePlan
  {
    UpgradePlan(machines, version: "0.4.0", skipping: skipping, allowsDowngrade: downgrade)
  }

  @Test func `masters go first with the leader last, and what runs the version is left alone`() {
    let plan = plan([
      .sample("a-node"), .sample("master-1") { $0.master?.isLeader = true }, .sample("master-2"),
      .sample("master-3") { $0.report.running = "0.4.0" },
    ])

    #expect(plan.steps.map(\.name) == ["master-2", "master-1", "a-node"])
    #expect(plan.problems == [])
  }

  @Test func `each machine that is not fit for the upgrade is named`() {
    let plan = plan([
      .sample("master-1") { $0.master?.memberProblem = "no leader" },
      .sample("master-2") { ($0.master, $0.report.running) = (.init(apiServerProblem: "refused"), "0.4.0") },
      .sample("node-1") { $0.report = UpgradeAnnotations() },
      .sample("node-2") { $0.report.reportRequest = "2" },
      .sample("node-3") { $0.report.installed = "0.4.0 (commit abc)" },
      .sample("node-4") { $0.report.installed = nil }, .sample("node-5") { $0.isReady = false },
    ])

    #expect(
      plan.problems.map(\.kind)
        == [.unhealthy, .unhealthy, .separateUnits, .silent, .otherVersion, .otherVersion, .unhealthy])
    #expect(plan.problems.filter { !$0.canBeSkipped }.map(\.machine) == ["master-1", "master-2"])
  }

  @Test(arguments: [
    ("0.10.0", true), ("0.4.1 (commit a)", true), ("0.4.0 (commit f)", false), ("junk", false),
  ])
  func `a downgrade has to be asked for`(running: String, isNewer: Bool) {
    let machines = [UpgradeFacts.sample("master-1") { $0.report.running = running }]

    #expect(plan(machines).problems.map(\.kind) == (isNewer ? [.downgrade] : []))
    #expect(plan(machines, downgrade: true).steps.map(\.name) == ["master-1"])
  }

  @Test func `only nodes that exist can be skipped`() {
    let machines: [UpgradeFacts] = [.sample("master-1"), .sample("node-1") { $0.isReady = false }]

    #expect(plan(machines, skipping: ["node-1"]).problems == [])
    #expect(plan(machines, skipping: ["node-1"]).steps.map(\.name) == ["master-1"])
    #expect(
      plan(machines, skipping: ["master-1", "node-1", "x"]).problems.map(\.machine) == ["master-1", "x"])
  }

  @Test func `the machine that an earlier run has restarted is awaited before all others`() {
    let plan = plan([
      .sample("master-1"),
      .sample("node-1") {
        ($0.report.restartRequest, $0.report.start, $0.report.running) = ("first", "second", "0.4.0")
        $0.isReady = false
      },
    ])

    #expect(plan.steps.first == .init(name: "node-1", isMaster: false, start: "first", isUnfinished: true))
    #expect(plan.problems == [])
  }
}
