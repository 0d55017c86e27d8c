import Testing

@testable import FailoverTest

@Suite("Failover report")
struct FailoverReportTests {
  private func round(_ fault: Fault, firstWrite: Double?, longestSilence: Double = 0) -> FailoverReport.Round
  {
    FailoverReport.Round(
      fault: fault, began: "T", leader: "a", firstWrite: firstWrite, longestSilence: longestSilence,
      failures: [])
  }

  private func report(_ rounds: [FailoverReport.Round], lost: [String] = [], outOfOrder: Int = 0)
    -> FailoverReport
  {
    FailoverReport(
      cluster: "tern", rounds: rounds, acknowledged: 9, failed: 0, lost: lost, outOfOrder: outOfOrder)
  }

  @Test(
    "given kills and a SIGTERM, then the gap is the first write of the former and the silence of the latter")
  func summaries() {
    let kills = [30.0, 10, 20].map { round(.kill, firstWrite: $0, longestSilence: 99) }

    let report = report(kills + [round(.term, firstWrite: 1, longestSilence: 5)])

    #expect(report.summaries.map(\.fault) == [.kill, .term])
    #expect(report.summaries.map(\.p50) == [20, 5])
    #expect(report.summaries.map(\.max) == [30, 5])
    #expect(report.hasPassed)
  }

  @Test("given a lost write, a reordered write or a round without recovery, then the test fails")
  func failures() {
    #expect(!report([], lost: ["key"]).hasPassed)
    #expect(!report([], outOfOrder: 1).hasPassed)
    #expect(!report([round(.stop, firstWrite: nil)]).hasPassed)
  }

  @Test("given a short and a long gap, then the text has a timeline of the long one only")
  func timeline() {
    let text = FailoverText.render([report([round(.kill, firstWrite: 20), round(.kill, firstWrite: 250)])])

    #expect(text.contains("round 2: T a kill -9 → first write 250.0 ms"))
    #expect(!text.contains("round 1"))
  }
}
