import ClusterControl
import Console
import FailoverTest
import Host
import MemberHealth
import Primitives
import Reporting
import StoreMonitor

/// Draws the live view as lines of text. Pure: what it shows is all in its fields.
struct Screen {
  var overview: Overview
  var store = StoreView()
  var servers: [ServerRow] = []
  var panel = DemonstrationPanel()
  /// An index into the members, followed by the servers.
  var selected = 0
  var events: [String] = []
  var dashboardURL: String?
  /// The most important first. Unlike events, they stay on the screen.
  var hints: [Hint] = []
  /// Whether the hints take the place of everything else, for a terminal that has no room for both.
  var showsAllHints = false

  private static let margin = "    "
  private static let memberColumns: [ColumnLayout.Column] = [
    .init(title: "MEMBER", width: 8, importance: 7),
    .init(title: "STATE", width: 13, importance: 6),
    .init(title: "ENDPOINT", width: 17, importance: 1),
    .init(title: "TERM", width: 4, isFigure: true, importance: 4),
    .init(title: "COMMIT", width: 9, isFigure: true, importance: 5),
    .init(title: "APPLIED", width: 9, isFigure: true, importance: 0),
    .init(title: "LAG", width: 6, isFigure: true, importance: 3),
    .init(title: "MEMORY", width: 9, isFigure: true, importance: 2),
  ]
  private static let serverColumns: [ColumnLayout.Column] = [
    .init(title: "SERVER", width: 14, importance: 5),
    .init(title: "STATE", width: 12, importance: 4),
    .init(title: "ADDRESS", width: 17, importance: 3),
    .init(title: "REQUESTS/S", width: 10, isFigure: true, importance: 2),
    .init(title: "WATCHES", width: 9, isFigure: true, importance: 0),
    .init(title: "MEMORY", width: 9, isFigure: true, importance: 1),
  ]

  /// Returns at most `height` lines.
  func lines(width: Int, height: Int) -> [String] {
    let hints = hints.map { $0.lines(width: width, indent: "  ") }
    guard !showsAllHints else {
      let address = dashboardURL.map { WordWrap.lines("dashboard: \($0)", width: width, indent: "  ") }
      let all = hints + (address.map { [$0] } ?? [])
      let gap = all.joined().count + all.count + 2 <= height ? [""] : []
      let body = [title(width: width)] + all.flatMap { gap + $0 }
      return framed(body, keys: ["  h back · q quit".styled(.dim)], width: width, height: height)
    }
    let budget = LineBudget(
      height: height, members: overview.rows.count, servers: servers.count, hintHeights: hints.map(\.count),
      hasDashboard: dashboardURL != nil, isDemonstrating: panel.isInUse)
    let sections = [
      table(Self.memberColumns, overview.rows.indices.map(memberRow), budget.members, from: 0, width: width),
      table(
        Self.serverColumns, servers.map(serverRow), budget.servers, from: overview.rows.count, width: width),
      WriteChart(store, width: width).lines(height: budget.chart) + (budget.hasLoad ? [panel.loadLine] : []),
      panel.tables(width: width, height: budget.panel),
      budget.hints.flatMap { hints[$0] }.map { $0.styled(.bold) },
      newestEvents(width: width, room: budget.events),
    ]
    let body = sections.filter { !$0.isEmpty }.enumerated().flatMap {
      ($0 < budget.blankLines ? [""] : []) + $1
    }
    let top = [title(width: width)] + (budget.hasDashboard ? dashboardLines(width: width) : [])
    let keys =
      (budget.hasDemonstrationKeys ? [demonstrationKeys(width: width)] : [])
      + [serverKeys(width: width, hidesHints: budget.hints.count < hints.count).styled(.dim)]
    return framed(top + body, keys: keys, width: width, height: height)
  }

  /// The keys stay at the bottom.
  private func framed(_ lines: [String], keys: [String], width: Int, height: Int) -> [String] {
    let room = max(0, height - keys.count)
    let blank = [String](repeating: "", count: max(0, room - lines.count))
    return (lines.prefix(room) + blank + keys).map { $0.clipped(to: width) }
  }

  /// It loses whole parts to a narrow terminal, since a figure that is cut would read as another.
  private func title(width: Int) -> String {
    let leader = overview.leader.map { "leader \(overview.rows[$0].name)" }
    let point = store.series.last
    var parts = [
      "\(overview.servingCount) of \(overview.rows.count) members healthy",
      leader ?? (overview.leaderTerm == 0 ? "no leader yet" : "no leader"),
      "\(Text.rate(point?.writesPerSecond)) writes/s",
    ]
    if let latency = point?.p99Milliseconds { parts.append("p99 \(Text.milliseconds(latency))") }
    let name = "  \(ProgramName.current)  "
    while parts.count > 1, name.count + parts.joined(separator: " · ").count > width { parts.removeLast() }
    return name.styled(.bold) + parts.joined(separator: " · ")
  }

  /// A URL with a part of its token would look right and not work.
  private func dashboardLines(width: Int) -> [String] {
    guard let dashboardURL else { return [] }
    let line = "  dashboard: \(dashboardURL)"
    return [line.count <= width ? line : "  dashboard: see \(ProgramName.quoting("status"))"]
  }

  /// An event for which there is too little room keeps its beginning, which says what has happened.
  private func newestEvents(width: Int, room: Int) -> [String] {
    var lines: [String] = []
    for event in events.reversed() where lines.count < room {
      let wrapped = WordWrap.lines(event.escapingControlCharacters, width: width, indent: "  ")
      lines.insert(contentsOf: wrapped.prefix(room - lines.count), at: 0)
    }
    return lines
  }

  // MARK: - Keys

  private func demonstrationKeys(width: Int) -> String {
    let load = panel.load.isRunning ? "stop load" : "load"
    let forms = [
      [load, "kill the leader", "freeze the leader", "benchmark"], [load, "kill leader", "freeze", "bench"],
      ["load", "kill", "freeze", "bench"],
    ]
    let lines = forms.map { form in
      "  " + zip(["l", "x", "f", "b"], form).map { "\($0.styled(.bold)) \($1)" }.joined(separator: " · ")
    }
    return lines.first { $0.plain.count <= width } ?? ""
  }

  /// The longest form that fits.
  private func serverKeys(width: Int, hidesHints: Bool) -> String {
    let names = overview.rows.map(\.name) + servers.map(\.name)
    let name = names.indices.contains(selected) ? names[selected] : ""
    let (digits, short) = ("1-\(min(names.count, 9))", "k kill · p pause · r restart · ")
    let end = hidesHints ? "h hints · q quit" : "q quit"
    let forms = [
      "\(digits) ↑ ↓ select · \(name): k kill -9 · p pause/resume · r restart · ",
      "\(digits) ↑ ↓ select · \(name): " + short, "↑↓ select · \(name): " + short, "↑↓ \(name): " + short,
      short,
    ]
    return forms.map { "  " + $0 + end }.first { $0.count <= width } ?? "  " + end
  }

  // MARK: - Tables

  private typealias TableRow = (cells: [String], color: TextStyle)

  /// It scrolls with the selection. `firstIndex` is the place of its first row among those of all tables. The second
  /// cell is the state, which gets the colour.
  private func table(
    _ columns: [ColumnLayout.Column], _ rows: [TableRow], _ room: Int, from firstIndex: Int, width: Int
  ) -> [String] {
    guard room > 0 else { return [] }
    let layout = ColumnLayout(columns, rows: rows.map(\.cells), width: width - Self.margin.count)
    let first = max(0, min(selected - firstIndex + 1, rows.count) - room)
    let arrows = " " + (first > 0 ? "↑" : " ") + (first + room < rows.count ? "↓" : " ") + " "
    let lines = rows.enumerated().dropFirst(first).prefix(room).map { offset, row in
      let index = firstIndex + offset
      return " \(index == selected ? "›" : " ")\(index >= 9 ? " " : "\(index + 1)") "
        + layout.line(row.cells) { $0 == 1 ? $1.styled(row.color) : $1 }
    }
    return [(arrows + layout.header).styled(.dim)] + lines
  }

  private func memberRow(_ index: Int) -> TableRow {
    let row = overview.rows[index]
    let color: TextStyle =
      switch row.health {
      case .serving: row.report?.alarms.isEmpty == false ? .red : index == overview.leader ? .green : .cyan
      case .unready(let cause): cause.isLocalFault ? .red : .yellow
      case .starting, .unreachable, .paused: .yellow
      case .ended: .red
      }
    let start = [row.name, overview.state(of: index).escapingControlCharacters, row.endpoint]
    guard let report = row.report else { return (start, color) }
    let counts = [report.term, report.commitIndex, report.appliedIndex, row.lag]
    let memory = row.residentBytes.map { "\($0 >> 20) MiB" } ?? "–"
    return (start + counts.map { Text.grouped(Int(clamping: $0 ?? 0)) } + [memory], color)
  }

  private func serverRow(_ row: ServerRow) -> TableRow {
    let figures = row.figures.map {
      [Text.rate($0.requestsPerSecond), Text.grouped($0.watches), "\($0.residentBytes >> 20) MiB"]
    }
    return (
      [row.name, row.state, row.address] + (figures ?? []),
      row.isHealthy ? .cyan : row.hasExited ? .red : .yellow
    )
  }
}
