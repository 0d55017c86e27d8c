import Reporting
import Testing

@testable import MachineFailover

@Suite struct MachineReportTests {
  private func round(_ fault: MachineFault, gap: Double?) -> MachineReport.Round {
    MachineReport.Round(
      fault: fault, began: "", machine: "a", processes: ["a"], leaders: [],
      probes: [.apiWrites: ProbeMeasurement(gap: gap, requests: 10, failures: 1, lastError: "reset")]
    )
  }

  private func report(_ rounds: [MachineReport.Round], found: Set<String> = ["x", "y"]) -> MachineReport {
    MachineReport(
      rounds: rounds, notMeasured: ["serviceTraffic": "the nodes are simulated"],
      storeWrites: MachineReport.Writes(acknowledged: [], found: []),
      apiWrites: MachineReport.Writes(acknowledged: ["x"], found: found))
  }

  @Test func `each fault gets the median and the maximum of its rounds`() {
    let stops = [400.0, 100, 900, 200].map { round(.stop, gap: $0) }

    let report = self.report(stops + [round(.kill, gap: 30)])

    #expect(report.summaries.map(\.fault) == [.kill, .stop])
    #expect(report.summaries.map(\.median) == [30, 300])
    #expect(report.summaries.map(\.max) == [30, 900])
    #expect(report.summaries.map(\.failures) == [1, 4])
    #expect(report.hasPassed)
    #expect(report.text.contains("Service traffic was not measured: the nodes are simulated"))
  }

  @Test func `a round without recovery fails the run, and says why`() {
    let report = self.report([round(.stop, gap: nil), round(.stop, gap: 100)])

    #expect(!report.hasPassed)
    #expect(report.summaries.map(\.unrecovered) == [1])
    #expect(
      report.rounds.flatMap(\.lines) == [
        "API writes DID NOT RECOVER (reset)", "API writes 100 ms (1 failed)",
      ])
  }

  @Test func `an acknowledged write that is missing fails the run`() {
    let report = self.report([round(.kill, gap: 30)], found: ["y"])

    #expect(!report.hasPassed)
    #expect(report.text.hasSuffix("1 API writes acknowledged, 1 lost\nLOST: x"))
  }

  @Test func `in JSON a round has its probes by name`() throws {
    let json = String(decoding: try JSONText.compact(round(.kill, gap: 30)), as: UTF8.self)

    #expect(json.contains(#""probes":{"apiWrites":{"#))
  }
}
