/// Divides a namespace's entries among its Services. The limit of one Service is halved until all fit together, so the
/// largest give way first, and the result does not depend on the order in which a node saw them.
struct NamespaceBudget: Sendable {
  /// A Service of this size is never reduced. The Service ranges and quotas bound their number.
  static let minimumAllowance = 100

  private let limit: Int
  private var costs: [String: Int] = [:]
  /// Invariant: the allowances descend, and each total is what the Services would cost under its allowance.
  private var levels: [(allowance: Int, total: Int)] = []

  init(_ settings: ServiceProxySettings) {
    limit = settings.maxNamespaceEntries
    var allowance = settings.maxServiceEntries
    while allowance > Self.minimumAllowance {
      levels.append((allowance, 0))
      allowance /= 2
    }
  }

  var isEmpty: Bool { costs.isEmpty }

  /// What each Service may cost.
  var allowance: Int { levels.first { $0.total <= limit }?.allowance ?? Self.minimumAllowance }

  /// Returns the other Services that get more or less because of it.
  mutating func setCost(_ cost: Int?, of name: String) -> [String] {
    let before = allowance
    let old = exchange(&costs[name], with: cost) ?? 0
    for (index, level) in levels.enumerated() {
      levels[index].total += min(cost ?? 0, level.allowance) - min(old, level.allowance)
    }
    let after = allowance
    guard after != before else { return [] }
    return costs.filter { $0.key != name && $0.value > min(before, after) }.keys.sorted()
  }
}
