import Console
import Primitives
import Reporting

/// What `tern failover --output json` writes. Fields are only ever added. Times are milliseconds from the
/// fault; absent: not seen.
package struct FailoverReport: Codable, Sendable {
  struct Round: Codable, Sendable {
    var fault: Fault
    /// When the fault was done, in UTC as the members' logs have it.
    var began: String
    var leader: String
    /// A survivor lost or gave up its leader.
    var suspected: Double?
    /// A survivor follows another leader, by its own word.
    var elected: Double?
    var newLeader: String?
    /// The first acknowledgement of a write that was begun after the fault.
    var firstWrite: Double?
    /// The longest time without an acknowledgement, around the fault.
    var longestSilence: Double
    /// Errors that clients saw after their own retries.
    var failures: [String]
  }

  struct Summary: Codable, Sendable {
    var fault: Fault
    var rounds: Int
    /// Rounds in which no write came through again in time.
    var unrecovered: Int
    /// Of the gap: `firstWrite` after a kill or stop, `longestSilence` around a SIGTERM.
    var p50: Double?
    var p99: Double?
    var max: Double?
    var failures: Int
  }

  var schema = 1
  var cluster: String
  var rounds: [Round]
  var summaries: [Summary]
  var acknowledged: Int
  var failed: Int
  /// Acknowledged writes that were not found at the end, a sentence each; must be none.
  var lost: [String]
  /// Writes that got a lower revision than one acknowledged before they began; must be none.
  var outOfOrder: Int

  /// No write was lost or reordered, and writes resumed in every round.
  package var hasPassed: Bool {
    lost.isEmpty && outOfOrder == 0 && summaries.allSatisfy { $0.unrecovered == 0 }
  }

  init(cluster: String, rounds: [Round], acknowledged: Int, failed: Int, lost: [String], outOfOrder: Int) {
    self.cluster = cluster
    self.rounds = rounds
    self.acknowledged = acknowledged
    self.failed = failed
    self.lost = lost
    self.outOfOrder = outOfOrder
    summaries = Fault.allCases.compactMap { fault in
      let mine = rounds.filter { $0.fault == fault }
      return mine.isEmpty ? nil : Summary(fault, mine)
    }
  }
}

extension FailoverReport.Round {
  var gap: Double? {
    switch fault {
    case .kill, .stop: firstWrite
    case .term: firstWrite == nil ? nil : longestSilence
    }
  }

  static let heading = row("round", "fault", ["suspected", "elected", "gap"], "failed", "leader")

  func line(_ number: Int) -> String {
    let times = [suspected, elected, gap].map { $0.map { "\(Text.fixed($0, 1)) ms" } ?? "-" }
    return Self.row("\(number)", fault.title, times, "\(failures.count)", "\(leader) → \(newLeader ?? "?")")
  }

  /// Rows are printed one by one, so the widths are fixed, and the names come last.
  private static func row(
    _ number: String, _ fault: String, _ times: [String], _ failed: String, _ leaders: String
  ) -> String {
    let labels = [Text.padded(number, 5, .right), Text.padded(fault, 7, .left)]
    return (labels + times.map { Text.padded($0, 9, .right) } + [Text.padded(failed, 6, .right), leaders])
      .joined(separator: "  ")
  }
}

extension FailoverReport.Summary {
  init(_ fault: Fault, _ rounds: [FailoverReport.Round]) {
    let gaps = rounds.compactMap(\.gap).sorted()
    /// Nearest rank.
    func at(_ share: Double) -> Double? {
      gaps.isEmpty ? nil : gaps[min(Int((share * Double(gaps.count)).rounded(.up)) - 1, gaps.count - 1)]
    }
    self.init(
      fault: fault, rounds: rounds.count, unrecovered: rounds.count - gaps.count, p50: at(0.5), p99: at(0.99),
      max: gaps.last, failures: rounds.map(\.failures.count).reduce(0, +))
  }
}

/// One or two clusters' reports for a reader, beside each other.
package enum FailoverText {
  package static func render(_ reports: [FailoverReport]) -> String {
    var table = Table(
      [("", .left), ("fault", .left)]
        + ["rounds", "gap p50", "p99", "max", "failed", "unrecovered"].map { ($0, .right) })
    for report in reports {
      for summary in report.summaries {
        let gaps = [summary.p50, summary.p99, summary.max].map { $0.map { "\(Text.fixed($0, 1)) ms" } ?? "-" }
        table.add(
          [report.cluster, summary.fault.title, "\(summary.rounds)"] + gaps
            + ["\(summary.failures)", "\(summary.unrecovered)"])
      }
    }
    let lines = reports.map { report in
      "\(report.cluster): \(Text.grouped(report.acknowledged)) writes acknowledged, \(report.lost.count) lost, "
        + "\(report.outOfOrder) out of order"
    }
    let failure = reports.flatMap(\.rounds).flatMap(\.failures).first
    let explanation = failure.map {
      """

      A request fails if its member goes away before it responds. It may have taken
      effect, so the client does not repeat it. It was never acknowledged, and is no
      lost write. The first failure:
      \(WordWrap.lines($0, width: 80, indent: "  ").joined(separator: "\n"))
      """
    }
    let losses = reports.flatMap(\.lost).map { "LOST: \($0)" }
    return ([table.text(), ""] + lines + losses + [explanation].compactMap { $0 }).joined(separator: "\n")
  }
}
