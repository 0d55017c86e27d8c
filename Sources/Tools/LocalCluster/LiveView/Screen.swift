import ClusterControl
import Host

/// Draws the live view as lines of text. Pure: what it shows is all in its arguments.
struct Screen {
  /// Whether colours and other ANSI sequences may be used.
  var hasColor = true
  var width = 100
  var dashboardURL: String?

  func lines(
    _ overview: Overview, servers: [ServerRow] = [], selected: Int,
    events: some BidirectionalCollection<String>, height: Int
  ) -> [String] {
    var lines = [title(overview)] + dashboardLines + ["", header()]
    for (index, row) in overview.rows.enumerated() {
      lines.append(line(row, number: index + 1, isSelected: index == selected))
    }
    if !servers.isEmpty { lines += ["", serverHeader()] }
    // On a low terminal the servers scroll with the selection. Five lines follow them.
    let room = max(3, height - lines.count - 5)
    let first = max(0, selected - overview.rows.count - room + 1)
    for (index, row) in servers.enumerated().dropFirst(first).prefix(room) {
      let number = overview.rows.count + index
      lines.append(line(row, number: number + 1, isSelected: number == selected))
    }
    lines += ["", style("  EVENTS", .dim)]
    let freeLines = max(1, height - lines.count - 3)
    lines += events.suffix(freeLines).map { "  " + $0 }
    let names = overview.rows.map(\.name) + servers.map(\.name)
    let name = names.indices.contains(selected) ? names[selected] : ""
    let keys =
      "  1-\(min(names.count, 9)) ↑ ↓ select · \(name): k kill -9 · p pause/resume · r restart · q quit"
    lines += ["", style(keys, .dim)]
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

  private func header() -> String {
    let text =
      "    " + padded("MEMBER", 10) + padded("STATE", 14) + padded("ENDPOINT", 22)
      + right("TERM", 6) + right("COMMIT", 13) + right("APPLIED", 13) + right("LAG", 8)
      + right("MEMORY", 10)
    return style(text, .dim)
  }

  private func line(_ row: Overview.Row, number: Int, isSelected: Bool) -> String {
    let mark = isSelected ? "›" : " "
    let start = " \(mark)\(number) " + padded(row.name, 10)
    let state = style(padded(word(row), 14), color(row))
    var rest = padded(row.endpoint, 22)
    if let sample = row.sample {
      rest += right("\(sample.term)", 6) + right(grouped(sample.commitIndex), 13)
      rest += right(grouped(sample.appliedIndex), 13) + right(grouped(row.lag), 8)
      rest += right("\(sample.residentBytes >> 20) MiB", 10)
    }
    return start + state + rest
  }

  private func serverHeader() -> String {
    style(
      "    " + padded("SERVER", 14) + padded("STATE", 14) + padded("ADDRESS", 22) + right("REQUESTS/S", 12)
        + right("WATCHES", 10) + right("MEMORY", 10), .dim)
  }

  private func line(_ row: ServerRow, number: Int, isSelected: Bool) -> String {
    var text = " \(isSelected ? "›" : " ")\(number > 9 ? " " : "\(number)") " + padded(row.name, 14)
    text += style(padded(row.state, 14), row.isHealthy ? .cyan : row.hasExited ? .red : .yellow)
    text += padded(row.address, 22)
    if let sample = row.sample {
      text += right(grouped(UInt64(sample.requestsPerSecond)), 12) + right("\(sample.watches)", 10)
      text += right("\(sample.residentBytes >> 20) MiB", 10)
    }
    return text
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

  private func padded(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(1, width - text.count))
  }

  private func right(_ text: String, _ width: Int) -> String {
    String(repeating: " ", count: max(1, width - text.count)) + text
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
