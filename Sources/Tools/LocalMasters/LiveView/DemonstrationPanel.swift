import FailoverTest
import Host
import LoadGenerator
import Reporting

/// The results of the live view's three demonstrations: the load, the failovers and the benchmark.
struct DemonstrationPanel {
  var load = WriteLoad.Status()
  var failovers: [FailoverLog.Row] = []
  var benchmark = ShortSweep.Status()
  /// Whether the user has pressed one of their keys.
  var isInUse = false
  /// With authentication, the members tell their failovers only to the root role.
  var lacksTimes = false

  /// A header, and a row for each step of the benchmark.
  static let height = 1 + ShortSweep.clientCounts.count
  private static let benchmarkWidth = 27

  var loadLine: String {
    guard load.isRunning || load.acknowledged > 0 else {
      return "  Press l for \(Text.grouped(WriteLoad.rate)) writes a second, each of them checked.".styled(
        .dim)
    }
    let failed = load.failed > 0 ? " · \(Text.grouped(load.failed)) requests failed" : ""
    let end = load.problem.map { " · \($0.escapingControlCharacters)".styled(.yellow) } ?? failed.styled(.dim)
    return "  " + Self.verdict(of: load).styled(load.lost == 0 ? .bold : .red) + end
  }

  static func verdict(of load: WriteLoad.Status) -> String {
    "\(Text.grouped(load.checked)) acknowledged writes checked, \(Text.grouped(load.lost)) lost"
  }

  /// The failovers, and the benchmark beside them. A narrow terminal has the one that is changing or has results.
  func tables(width: Int, height: Int) -> [String] {
    guard height >= 2 else { return [] }
    let room = width - Self.benchmarkWidth - 2
    guard room >= 46 else {
      let showsBenchmark = benchmark.isRunning || (failovers.isEmpty && !benchmark.steps.isEmpty)
      return showsBenchmark ? benchmarkTable(height: height) : failoverTable(width: width, height: height)
    }
    let (left, right) = (failoverTable(width: room, height: height), benchmarkTable(height: height))
    let column = min(room, max(50, left.map(\.plain.count).max() ?? 0))
    return (0..<height).map { line in
      let text = (line < left.count ? left[line] : "").clipped(to: column)
      return text + String(repeating: " ", count: column - text.plain.count) + " │".styled(.dim)
        + (line < right.count ? right[line] : "")
    }
  }

  private func failoverTable(width: Int, height: Int) -> [String] {
    func time(_ milliseconds: Int64?) -> String {
      milliseconds.map { $0 < 1000 ? "\($0) ms" : Text.milliseconds(Double($0)) } ?? "–"
    }
    let rows = failovers.suffix(height - 1).map { row in
      let firstWrite =
        switch row.firstWrite {
        case .after(let milliseconds): time(milliseconds)
        case .pending: "…"
        case .idle: "no load"
        }
      let leaders = "\(row.oldLeader ?? "?") → \(row.newLeader ?? "…")".escapingControlCharacters
      return [row.cause, leaders, time(row.suspected), time(row.elected), firstWrite]
    }
    let layout = ColumnLayout(
      [
        .init(title: "FAILOVER", width: 9, importance: 3), .init(title: "", width: 5, importance: 1),
        .init(title: "SUSPECTED", width: 9, isFigure: true, importance: 0),
        .init(title: "ELECTED", width: 9, isFigure: true, importance: 2),
        .init(title: "FIRST WRITE", width: 13, isFigure: true, importance: 4),
      ], rows: rows, width: width - 2)
    let lines = rows.map { "  " + layout.line($0) { $0 == 4 ? $1.styled(.bold) : $1 } }
    let invitation =
      lacksTimes
      ? "  Times need a user: run `top --user root`." : "  Press x to kill the leader, or f to freeze it."
    return [("  " + layout.header).styled(.dim)] + (lines.isEmpty ? [invitation.styled(.dim)] : lines)
  }

  private func benchmarkTable(height: Int) -> [String] {
    func line(_ clients: String, _ rate: String, _ latency: String) -> String {
      Text.padded(clients, 8, .right) + rate + Text.padded(latency, 9, .right)
    }
    func cell(_ text: String) -> String { Text.padded(text, 9, .right) }
    var lines = benchmark.steps.map { step in
      // The latency of the puts that succeeded would hide those that did not.
      let latency = step.errors > 0 ? "errors" : step.p99Microseconds.map { Text.milliseconds($0 / 1000) }
      return line(
        Text.grouped(step.clients), cell(Text.rate(step.putsPerSecond)).styled(.bold), latency ?? "–")
    }
    if benchmark.isRunning, let clients = ShortSweep.clientCounts.dropFirst(lines.count).first {
      lines.append(line(Text.grouped(clients), cell("…"), ""))
    }
    if lines.isEmpty { lines = [" Press b to benchmark.".styled(.dim)] }
    return [line("CLIENTS", cell("PUTS/S"), "P99").styled(.dim)] + lines.suffix(height - 1)
  }
}
