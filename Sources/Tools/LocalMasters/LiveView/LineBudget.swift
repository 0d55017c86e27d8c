/// Shares a terminal's lines among the parts of the live view, so that a low terminal loses what matters least.
///
/// The parts take turns. At 80x24, the cluster of the example keeps all of its servers, the kubeconfig and the
/// newest event, and loses the blank lines and the last hints. Tables that get too few lines scroll.
struct LineBudget {
  /// The rows of each table. A table that has any gets its header too.
  private(set) var members = 0
  private(set) var servers = 0
  /// The indexes of the hints that fit. None is shown in part, since half a command is of no use.
  private(set) var hints: [Int] = []
  private(set) var events = 0
  private(set) var hasDashboard = false
  private(set) var hasEventsHeader = false
  private(set) var hasBlankLines = false
  private var left: Int

  /// The title and the keys, which are always shown.
  private static let fixedLines = 2
  /// After the title, and before the servers, the hints, the events and the keys.
  private static let blankLines = 5

  /// `hintHeights` has the number of lines of each hint, the most important first.
  init(height: Int, members allMembers: Int, servers allServers: Int, hintHeights: [Int], hasDashboard: Bool)
  {
    left = max(0, height - Self.fixedLines)
    members = rows(members, upTo: min(allMembers, 1))
    takeHints(hintHeights, upTo: 1)
    members = rows(members, upTo: min(allMembers, 3))
    if take(1) { events += 1 }
    servers = rows(servers, upTo: min(allServers, 3))
    members = rows(members, upTo: allMembers)
    self.hasDashboard = hasDashboard && take(1)
    takeHints(hintHeights, upTo: 2)
    servers = rows(servers, upTo: allServers)
    if take(1) { events += 1 }
    takeHints(hintHeights, upTo: hintHeights.count)
    hasEventsHeader = take(1)
    if take(1) { events += 1 }
    hasBlankLines = take(Self.blankLines)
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
}
