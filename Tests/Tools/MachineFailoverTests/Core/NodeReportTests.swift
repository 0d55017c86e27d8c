import Testing

@testable import MachineFailover

@Suite struct NodeReportTests {
  private func loss(traffic: Double?) -> NodeReport.Round {
    NodeReport.Round(
      node: "node-1", began: "",
      probes: [
        .traffic: ProbeMeasurement(gap: traffic, requests: 100, failures: 3, lastError: "reset"),
        .address: ProbeMeasurement(gap: 800, requests: 100, failures: 20),
        .pods: ProbeMeasurement(gap: 900),
      ])
  }

  @Test func `each probe gets the median and the maximum of its rounds`() {
    let report = NodeReport(rounds: [loss(traffic: 500), loss(traffic: 300)])

    #expect(report.summaries.map(\.median) == [400, 800, 900])
    #expect(report.summaries.map(\.max) == [500, 800, 900])
    #expect(report.text.contains("6 of 200"))
    #expect(
      report.rounds[0].lines == ["traffic 500 ms (3 failed)", "address 800 ms (20 failed)", "pods 900 ms"])
    #expect(report.hasPassed)
  }

  @Test func `what has not moved fails the run`() {
    let report = NodeReport(rounds: [loss(traffic: nil), loss(traffic: 300)])

    #expect(report.summaries.map(\.unrecovered) == [1, 0, 0])
    #expect(report.rounds[0].lines[0] == "traffic DID NOT MOVE (reset)")
    #expect(!report.hasPassed)
  }

  @Test func `a run that is interrupted in its first round has no times`() {
    let report = NodeReport(rounds: [])

    #expect(report.summaries.compactMap(\.median).isEmpty)
    #expect(report.hasPassed)
  }
}
