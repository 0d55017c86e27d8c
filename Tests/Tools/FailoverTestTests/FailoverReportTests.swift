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

  @Test func `the rows of all rounds line up`() {
    var slow = round(.stop, firstWrite: 1250)
    (slow.suspected, slow.elected, slow.newLeader, slow.failures) = (100, 104.26, "b", ["closed"])

    let rows = [slow.line(9), round(.term, firstWrite: 1, longestSilence: 5).line(10)]

    #expect(
      [FailoverReport.Round.heading] + rows == [
        "round  fault    suspected    elected        gap  failed  leader",
        "    9  SIGSTOP   100.0 ms   104.3 ms  1250.0 ms       1  a → b",
        "   10  SIGTERM          -          -     5.0 ms       0  a → ?",
      ])
  }

  @Test(arguments: [[], ["closed"]])
  func `the summary explains failed requests if there are any`(failures: [String]) {
    var only = round(.kill, firstWrite: 20)
    only.failures = failures

    #expect(FailoverText.render([report([only])]).contains("never acknowledged") == !failures.isEmpty)
  }
}
