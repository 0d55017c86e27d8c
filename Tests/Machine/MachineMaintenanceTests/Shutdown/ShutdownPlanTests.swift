import HostNetworking
import KubeObject
import KubeTypes
import MachineUpgrade
import Testing

@testable import MachineMaintenance

@Suite struct ShutdownPlanTests {
  private var plan = ShutdownPlan(masters: ["m1"], reportRequest: "new")

  init() { plan.observe([poweredNode("m1"), poweredNode("n1")]) }

  private var states: [ShutdownReport.State] { plan.entries.map(\.state) }

  private mutating func observe(_ progress: PowerReport.Progress?) {
    plan.observe(
      ["m1", "n1"].map { name in poweredNode(name) { ($0.ticket, $0.progress) = ("t2", progress) } })
  }

  @Test func `all Nodes are marked, and none is asked with an old ticket`() {
    #expect(plan.announcements(holdsPods: true).map { $0.annotations[PowerKey.shutdown] } == ["b1", "b1"])
    #expect(plan.announcements(holdsPods: false).allSatisfy { $0.annotations.count == 1 })
    #expect(plan.awaitsResponses && plan.requests(in: .first, seconds: 60) == [])
  }

  @Test mutating func `nodes go first, and it ends when all have stopped`() {
    observe(nil)
    let requests = PowerRequest.Turn.allCases.flatMap { plan.requests(in: $0, seconds: 60) }
    #expect(requests.map(\.name) == ["n1", "m1"])
    #expect(
      requests.map { $0.annotations[PowerKey.request] } == [
        "poweroff b1 t2 first 60", "poweroff b1 t2 last 60",
      ])

    observe(.stopping)
    #expect(!plan.isFinished && plan.requests(in: .last, seconds: 60) == [])
    observe(.stopped)
    #expect(plan.isFinished && states == [.stopped, .stopped])
  }

  @Test func `just after a boot, the reports of the shutdown before do not count as responses`() {
    var plan = ShutdownPlan(masters: ["m1"], reportRequest: "new", knownBoots: ["m1": "b2"])
    plan.observe(["m1", "n1"].map { name in poweredNode(name) { $0.progress = .stopped } })
    #expect(plan.awaitsResponses && plan.entries.map(\.state) == [.stopped, .silent])

    plan.observe(["m1", "n1"].map { name in poweredNode(name) { ($0.boot, $0.ticket) = ("b2", "t2") } })

    #expect(!plan.awaitsResponses && plan.entries.map(\.state) == [.ready, .ready])
  }

  @Test mutating func `a machine that stays on is not asked again`() {
    observe(.stopped)

    observe(nil)

    #expect(plan.isFinished && states == [.failed, .failed] && plan.requests(in: .first, seconds: 60) == [])
  }

  @Test mutating func `neither a lost machine nor an earlier release is waited for, and both are named`() {
    let lost = poweredNode("m1").with { $0.metadata.labels[NodeSilence.label] = "lost" }
    let old = poweredNode("n1").with { $0.metadata.annotations["tern.dev/report-response"] = "new" }

    plan.observe([lost, old])
    var report = ShutdownReport(machines: plan.entries)
    report.conclude(isDryRun: false)

    #expect(!plan.awaitsResponses && plan.isFinished && states == [.earlierRelease, .silent])
    #expect(report.error?.contains("n1: it runs an earlier release") == true)
    #expect(report.error?.contains("m1: it does not respond") == true)
  }
}
