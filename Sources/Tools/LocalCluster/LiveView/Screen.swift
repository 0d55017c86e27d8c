import ClusterControl
import Host

/// Draws the live view as lines of text. Pure: what it shows is all in its arguments.
struct Screen {
  /// Whether colours and other ANSI sequences may be used.
  var hasColor = true
  var width = 100
  var dashboardURL: String?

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

  func lines(
    _ overview: Overview, servers: [ServerRow] = [], selected: Int,
    events: some BidirectionalCollection<String>, height: Int
  ) -> [String] {
    let members = overview.rows.map(cells)
    let memberLayout = ColumnLayout(Self.memberColumns, rows: members, width: width - Self.margin.count)
    var lines = [title(overview)] + dashboardLines + ["", style(Self.margin + memberLayout.header, .dim)]
    for (index, row) in overview.rows.enumerated() {
      lines.append(line(members[index], memberLayout, color(row), index: index, selected: selected))
    }
    let layout = ColumnLayout(Self.serverColumns, rows: servers.map(cells), width: width - Self.margin.count)
    if !servers.isEmpty { lines += ["", style(Self.margin + layout.header, .dim)] }
    // On a low terminal the servers scroll with the selection. Five lines follow them.
    let room = max(3, height - lines.count - 5)
    let first = max(0, selected - overview.rows.count - room + 1)
    for (index, row) in servers.enumerated().dropFirst(first).prefix(room) {
      let color: Style = row.isHealthy ? .cyan : row.hasExited ? .red : .yellow
      lines.append(line(cells(row), layout, color, index: members.count + index, selected: selected))
    }
    lines += ["", style("  EVENTS", .dim)]
    let freeLines = max(1, height - lines.count - 3)
    lines += events.suffix(freeLines).flatMap(wrapped).suffix(freeLines)
    let names = overview.rows.map(\.name) + servers.map(\.name)
    let name = names.indices.contains(selected) ? names[selected] : ""
    let selection = "  1-\(min(names.count, 9)) ↑ ↓ select · \(name): "
    let keys = selection + "k kill -9 · p pause/resume · r restart · q quit"
    lines += [
      "", style(keys.count <= width ? keys : selection + "k kill · p pause · r restart · q quit", .dim),
    ]
    return lines.map { clip($0) }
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
    return style("  tern", .bold) + "  \(serving) · \(leader) · \(writes(overview)) writes/s"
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
    guard let sample = row.sample else { return start }
    let rate = grouped(UInt64(sample.requestsPerSecond))
    return start + [rate, "\(sample.watches)", "\(sample.residentBytes >> 20) MiB"]
  }

  /// The second cell is the state, which gets the colour.
  private func line(_ cells: [String], _ layout: ColumnLayout, _ color: Style, index: Int, selected: Int)
    -> String
  {
    let start = " \(index == selected ? "›" : " ")\(index >= 9 ? " " : "\(index + 1)") "
    return start + layout.line(cells) { $0 == 1 ? style($1, color) : $1 }
  }

  /// Events have commands to copy, so a long one continues on the next lines.
  private func wrapped(_ event: String) -> [String] {
    let (text, step) = (Array("  " + event), max(1, width))
    return stride(from: 0, to: text.count, by: step).map { String(text[$0...].prefix(step)) }
  }

  private func word(_ row: Overview.Row) -> String {
    switch row.health {
    case .starting: "starting"
    case .serving: row.sample?.isLeader == true ? "LEADER" : "follower"
    case .noLeader: "no leader"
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
    case .starting, .noLeader, .unreachable, .paused: .yellow
    case .ended: .red
    }
  }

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
