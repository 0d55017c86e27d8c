import Console
import Host
import MemberHealth
import Primitives
import Reporting
import StoreMonitor

/// Renders a view of the store as lines of plain text. Names, keys and messages come from the cluster, so
/// their control characters are escaped.
struct TopScreen {
  let view: StoreView

  /// The number of columns of the chart, and of points that it shows.
  private static let chartWidth = 60

  /// Returns the whole report, for a pipe or `--once`.
  func report() -> [String] {
    [title, rates, failover, ""] + masters + problems + [""] + prefixes + [""] + watchers
  }

  /// Returns the live view, which fits a terminal of this size.
  func lines(width: Int, height: Int) -> [String] {
    guard view.time != 0 else { return [String("Connecting to the masters…".prefix(width))] }
    // A line that fills the last column would lose it to the erasure that follows each line.
    let width = max(width - 1, 1)
    let chart = Sparkline.text(view.series.suffix(min(width, Self.chartWidth)).map(\.writesPerSecond))
    let head =
      [title, rates, chart] + WordWrap.lines(failover, width: width) + [""] + masters
      + problems.flatMap { WordWrap.lines($0, width: width).prefix(3) }
    // Each table gets half of the remaining rows, and those that the other does not need.
    let (prefixes, watchers) = (prefixes, watchers)
    let free = max(height - head.count - 3, 0)
    let upper = min(prefixes.count, max(free / 2, free - watchers.count))
    let tables = [""] + Array(prefixes.prefix(upper)) + [""] + Array(watchers.prefix(free - upper))
    return ((head + tables).prefix(max(height - 1, 0)) + ["q quit"]).map { String($0.prefix(width)) }
  }

  private var title: String {
    let reachable = view.masters.count { $0.role != .unreachable }
    let leader = view.leader.map { "leader \($0.escapingControlCharacters)" } ?? "NO LEADER"
    let unready = view.masters.count { $0.readiness?.isReady == false }
    return "\(reachable) of \(view.masters.count) masters reachable · \(leader)"
      + (unready > 0 ? " · \(unready) NOT READY" : "")
  }

  private var rates: String {
    guard let point = view.series.last, let writes = point.writesPerSecond else {
      return "Write rate unknown"
    }
    let rate = "\(Self.rate(writes)) writes/s"
    guard let median = point.p50Milliseconds, let tail = point.p99Milliseconds else { return rate }
    return
      "\(rate) · latency p50 \(Text.microseconds(median * 1_000)), p99 \(Text.microseconds(tail * 1_000))"
  }

  private var failover: String {
    view.failovers.last.map { FailoverSummary.text($0, now: view.time) } ?? "No failover seen"
  }

  private var masters: [String] {
    let rows = view.masters.map { master -> [String] in
      let counts = [master.term, master.commitIndex, master.appliedIndex, master.lag].map(Self.count)
      let size = master.databaseBytes.map { Text.bytes(Int64(clamping: $0)) } ?? "-"
      let role = master.role == .leader ? "LEADER" : master.role.rawValue
      return [master.isNamed ? master.name : "-", role] + counts + [size, master.endpoint]
    }
    return Self.table(
      [
        ("MASTER", .left), ("ROLE", .left), ("TERM", .right), ("COMMIT", .right), ("APPLIED", .right),
        ("LAG", .right), ("DB SIZE", .right), ("ENDPOINT", .left),
      ], rows)
  }

  /// What is wrong with each master, and what the view lacks.
  private var problems: [String] {
    let ofMasters = view.masters.compactMap { master -> String? in
      var parts = master.alarms.map { "alarm \($0)" }
      let peers = master.links.filter { !$0.isConnected }.map(\.peer)
      if !peers.isEmpty { parts.append("not connected to \(peers.joined(separator: ", "))") }
      if let problem = master.problem { parts.append(problem) }
      return parts.isEmpty ? nil : "\(master.name): \(parts.joined(separator: "; "))"
    }
    return (ofMasters + view.notes).map { "! " + $0.escapingControlCharacters }
  }

  // The key is the last column of both tables, so that a long one does not push the figures off the screen.
  private var prefixes: [String] {
    guard !view.prefixes.isEmpty else { return ["No busy key prefixes"] }
    let rows = view.prefixes.map {
      [Self.rate($0.writesPerSecond), Text.fixed($0.share * 100, 0) + "%", $0.prefix]
    }
    return Self.table([("WRITES/S", .right), ("SHARE", .right), ("BUSIEST PREFIXES", .left)], rows)
  }

  private var watchers: [String] {
    guard !view.watchers.isEmpty else { return ["No watchers seen"] }
    let rows = view.watchers.map { [Self.count($0.revisionsBehind), $0.member, $0.client, $0.range] }
    let heading = "SLOWEST WATCHERS (\(rows.count) OF \(view.watcherCount))"
    return Self.table(
      [("REVISIONS BEHIND", .right), ("MASTER", .left), ("CLIENT", .left), (heading, .left)], rows)
  }

  private static func table(_ columns: [(heading: String, alignment: Table.Alignment)], _ rows: [[String]])
    -> [String]
  {
    var table = Table(columns)
    for row in rows { table.add(row.map(\.escapingControlCharacters)) }
    return table.text().split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  }

  private static func count(_ number: UInt64?) -> String {
    number.map { Text.grouped(Int(clamping: $0)) } ?? "-"
  }

  private static func rate(_ value: Double) -> String {
    guard value >= 10 || value == 0, let whole = Int(exactly: value.rounded()) else {
      return Text.fixed(value, 1)
    }
    return Text.grouped(whole)
  }
}
