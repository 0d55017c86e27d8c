import ClusterControl
import Host
import MemberHealth

/// Draws the live view as lines of text. Pure: what it shows is all in its arguments.
struct Screen {
  /// Whether colours and other ANSI sequences may be used.
  var hasColor = true
  var width = 100
  var dashboardURL: String?
  /// The most important first. Unlike events, they stay on the screen.
  var hints: [String] = []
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
  func lines(
    _ overview: Overview, servers: [ServerRow] = [], selected: Int,
    events: some BidirectionalCollection<String>, height: Int
  ) -> [String] {
    guard !showsAllHints else {
      let all = (hints + (dashboardURL.map { ["dashboard: \($0)"] } ?? [])).flatMap(wrapped)
      return framed([title(overview)] + all, keys: "  h back · q quit", height: height)
    }
    let hints = hints.map(wrapped)
    let budget = LineBudget(
      height: height, members: overview.rows.count, servers: servers.count, hintHeights: hints.map(\.count),
      hasDashboard: dashboardURL != nil)
    let sections = [
      table(
        Self.memberColumns, overview.rows.map { (cells($0), color($0)) }, room: budget.members, firstIndex: 0,
        selected: selected),
      table(
        Self.serverColumns, servers.map { (cells($0), color($0)) }, room: budget.servers,
        firstIndex: overview.rows.count, selected: selected),
      budget.hints.flatMap { hints[$0] }.map { style($0, .bold) },
      (budget.hasEventsHeader ? [style("  EVENTS", .dim)] : []) + newest(events, room: budget.events),
    ]
    let gap = budget.hasBlankLines ? [""] : []
    let top = [title(overview)] + (budget.hasDashboard ? dashboardLines : [])
    let body = sections.filter { !$0.isEmpty }.flatMap { gap + $0 }
    let names = overview.rows.map(\.name) + servers.map(\.name)
    let keys = keys(names, selected: selected, hidesHints: budget.hints.count < hints.count)
    return framed(top + body + gap, keys: keys, height: height)
  }

  private func framed(_ lines: [String], keys: String, height: Int) -> [String] {
    (lines.prefix(max(0, height - 1)) + [style(keys, .dim)]).map(clip)
  }

  /// It scrolls with the selection. `firstIndex` is the place of its first row among those of all tables.
  private func table(
    _ columns: [ColumnLayout.Column], _ rows: [(cells: [String], color: Style)], room: Int, firstIndex: Int,
    selected: Int
  ) -> [String] {
    guard room > 0 else { return [] }
    let layout = ColumnLayout(columns, rows: rows.map(\.cells), width: width - Self.margin.count)
    let first = max(0, min(selected - firstIndex + 1, rows.count) - room)
    let arrows = " " + (first > 0 ? "↑" : " ") + (first + room < rows.count ? "↓" : " ") + " "
    return [style(arrows + layout.header, .dim)]
      + rows.enumerated().dropFirst(first).prefix(room).map { index, row in
        line(row.cells, layout, row.color, index: firstIndex + index, selected: selected)
      }
  }

  /// An event for which there is too little room keeps its beginning, which says what has happened.
  private func newest(_ events: some BidirectionalCollection<String>, room: Int) -> [String] {
    var lines: [String] = []
    for event in events.reversed() where lines.count < room {
      lines.insert(contentsOf: wrapped(event).prefix(room - lines.count), at: 0)
    }
    return lines
  }

  /// The longest form that fits.
  private func keys(_ names: [String], selected: Int, hidesHints: Bool) -> String {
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

  /// A URL with a part of its token would look right and not work.
  private var dashboardLines: [String] {
    guard let dashboardURL else { return [] }
    let line = "  dashboard: \(dashboardURL)"
    return [line.count <= width ? line : "  dashboard: see `tern status`"]
  }

  /// One line for where there is no terminal.
  func summary(_ overview: Overview) -> String {
    let members = overview.rows.map { row in
      var text = "\(row.name) \(word(row))"
      if row.lag > 0 { text += " \(row.lag) behind" }
      return text
    }
    let committed = overview.rows.compactMap { $0.sample?.commitIndex }.max() ?? 0
    return members.joined(separator: ", ") + " · commit \(committed) · \(writes(overview)) writes/s"
  }

  private func title(_ overview: Overview) -> String {
    let serving = "\(overview.servingCount) of \(overview.rows.count) members healthy"
    let leader =
      overview.leader.map { $0.name.isEmpty ? "no leader" : "leader \($0.name)" } ?? "no leader yet"
    return style("  " + ProgramName.current, .bold)
      + "  \(serving) · \(leader) · \(writes(overview)) writes/s"
  }

  /// Of the member that is furthest: every member applies every write, so a sum would count them thrice.
  private func writes(_ overview: Overview) -> String {
    grouped(UInt64(overview.rows.map(\.writesPerSecond).max() ?? 0))
  }

  private func cells(_ row: Overview.Row) -> [String] {
    let start = [row.name, word(row), row.endpoint]
    guard let sample = row.sample else { return start }
    let indexes = [sample.commitIndex, sample.appliedIndex, row.lag].map(grouped)
    return start + ["\(sample.term)"] + indexes + ["\(sample.residentBytes >> 20) MiB"]
  }

  private func cells(_ row: ServerRow) -> [String] {
    let start = [row.name, row.state, row.address]
    guard let figures = row.figures else { return start }
    let rate = grouped(UInt64(figures.requestsPerSecond))
    return start + [rate, "\(figures.watches)", "\(figures.residentBytes >> 20) MiB"]
  }

  /// The second cell is the state, which gets the colour.
  private func line(_ cells: [String], _ layout: ColumnLayout, _ color: Style, index: Int, selected: Int)
    -> String
  {
    let start = " \(index == selected ? "›" : " ")\(index >= 9 ? " " : "\(index + 1)") "
    return start + layout.line(cells) { $0 == 1 ? style($1, color) : $1 }
  }

  /// Hints have paths to copy, so a line ends between words unless a word is longer than a line.
  private func wrapped(_ text: String) -> [String] {
    let room = max(1, width - 2)
    var (rest, lines) = (text[...], [String]())
    while rest.count > room {
      let end = rest.prefix(room + 1).lastIndex(of: " ") ?? rest.index(rest.startIndex, offsetBy: room)
      lines.append("  " + rest[..<end])
      rest = rest[end...].drop { $0 == " " }
    }
    return rest.isEmpty ? lines : lines + ["  " + rest]
  }

  private func word(_ row: Overview.Row) -> String {
    switch row.health {
    case .starting: "starting"
    case .serving: row.sample?.isLeader == true ? "LEADER" : "follower"
    case .unready(let cause): cause.summary
    case .alarm(let name): "alarm \(name)"
    case .unreachable: "unreachable"
    case .paused: "paused"
    case .ended(.signal(let signal)): "killed (\(signal))"
    case .ended(.code(let code)): "exited (\(code))"
    case .ended(nil): "exited"
    }
  }

  private enum Style: String {
    case bold = "1"
    case dim = "2"
    case red = "31"
    case green = "32"
    case yellow = "33"
    case cyan = "36"
  }

  private func color(_ row: Overview.Row) -> Style {
    switch row.health {
    case .serving: row.sample?.isLeader == true ? .green : .cyan
    case .unready(let cause): cause.isLocalFault ? .red : .yellow
    case .starting, .unreachable, .paused: .yellow
    case .alarm, .ended: .red
    }
  }

  private func color(_ row: ServerRow) -> Style { row.isHealthy ? .cyan : row.hasExited ? .red : .yellow }

  private func style(_ text: String, _ style: Style) -> String {
    hasColor ? "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m" : text
  }

  /// 1234567 as `1 234 567`.
  private func grouped(_ number: UInt64) -> String {
    var digits = String(number)
    var result = ""
    while digits.count > 3 {
      result = " " + digits.suffix(3) + result
      digits.removeLast(3)
    }
    return digits + result
  }

  /// Cuts what would wrap, counting no ANSI sequence as shown.
  private func clip(_ line: String) -> String {
    var shown = 0
    var result = ""
    var isEscape = false
    for character in line {
      if character == "\u{1B}" { isEscape = true }
      if !isEscape {
        if shown >= width { continue }
        shown += 1
      }
      result.append(character)
      if isEscape, character.isLetter { isEscape = false }
    }
    return result
  }
}
