/// Shares a terminal's lines among the parts of the live view, so that a low terminal loses what matters least.
///
/// The parts take turns. At 80x24, three members alone have the chart and the demonstrations, and their hints are
/// a key away. The example's cluster with Kubernetes keeps all of its servers and the kubeconfig, until the user
/// starts a demonstration. Tables that get too few lines scroll.
struct LineBudget {
  /// The rows of each table. A table that has any gets its header too.
  private(set) var members = 0
  private(set) var servers = 0
  /// The indexes of the hints that fit. None is shown in part, since half a command is of no use.
  private(set) var hints: [Int] = []
  private(set) var events = 0
  private(set) var chart = 0
  /// The lines of the failovers and the benchmark.
  private(set) var panel = 0
  private(set) var hasLoad = false
  private(set) var hasDashboard = false
  private(set) var hasDemonstrationKeys = false
  /// How many of the gaps between the parts get a blank line, from the top.
  private(set) var blankLines = 0
  private var left: Int

  /// The title and the last line of keys, which are always shown.
  private static let fixedLines = 2

  /// `hintHeights` has the number of lines of each hint, the most important first.
  init(
    height: Int, members allMembers: Int, servers allServers: Int, hintHeights: [Int], hasDashboard: Bool,
    isDemonstrating: Bool
  ) {
    left = max(0, height - Self.fixedLines)
    members = rows(members, upTo: min(allMembers, 1))
    if allServers > 0 { takeHints(hintHeights, upTo: 1) }
    members = rows(members, upTo: min(allMembers, 3))
    if take(1) { events += 1 }
    servers = rows(servers, upTo: min(allServers, 3))
    hasDemonstrationKeys = take(1)
    if isDemonstrating || allServers == 0 { takeDemonstration(panel: 2, chart: 0) }
    members = rows(members, upTo: allMembers)
    self.hasDashboard = hasDashboard && take(1)
    if isDemonstrating || allServers == 0 { takeDemonstration(panel: DemonstrationPanel.height, chart: 6) }
    if allServers > 0 { takeHints(hintHeights, upTo: 2) }
    servers = rows(servers, upTo: allServers)
    if allServers == 0 { takeBlankLines(upTo: 3) }
    if take(1) { events += 1 }
    takeHints(hintHeights, upTo: hintHeights.count)
    if left >= 1 + DemonstrationPanel.height { takeDemonstration(panel: DemonstrationPanel.height, chart: 6) }
    takeBlankLines(upTo: 7)
    if take(1) { events += 1 }
    if chart > 0 { takeDemonstration(panel: panel, chart: 11) }
    events += left
  }

  private mutating func take(_ lines: Int) -> Bool {
    guard lines <= left else { return false }
    left -= lines
    return true
  }

  /// Returns the rows of a table that has `current` ones and grows as far as it can.
  private mutating func rows(_ current: Int, upTo wanted: Int) -> Int {
    var rows = current
    while rows < wanted, take(rows == 0 ? 2 : 1) { rows += 1 }
    return rows
  }

  private mutating func takeHints(_ heights: [Int], upTo count: Int) {
    for index in heights.indices.prefix(count) where !hints.contains(index) {
      if take(heights[index]) { hints.append(index) }
    }
  }

  private mutating func takeDemonstration(panel wantedPanel: Int, chart wantedChart: Int) {
    if !hasLoad { hasLoad = take(1) }
    if panel == 0, take(2) { panel = 2 }
    if chart == 0, wantedChart > 0, take(WriteChart.leastHeight) { chart = WriteChart.leastHeight }
    while panel > 0, panel < wantedPanel, take(1) { panel += 1 }
    while chart > 0, chart < wantedChart, take(1) { chart += 1 }
  }

  private mutating func takeBlankLines(upTo count: Int) {
    while blankLines < count, take(1) { blankLines += 1 }
  }
}
