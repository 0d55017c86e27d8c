/// Finds the flows whose requests take long on an event loop although none of them has announced it.
///
/// Sizes only estimate work, and a thousand requests just below the limit add up. So slow steps are charged to their
/// flow, and a flow that has spent its allowance runs on the workers until the period ends. Fast steps are free,
/// because moving them would cost about as much as running them. Times are in nanoseconds.
struct LoopBudget {
  static let slowStep: UInt64 = 1_000_000
  private static let allowance: UInt64 = 20_000_000
  private static let period: UInt64 = 1_000_000_000

  private var periodEnd: UInt64 = 0
  /// It has at most one entry for each slow step that fits into a period.
  private var spent: [FlowKey: UInt64] = [:]

  func admits(_ flow: FlowKey, at now: UInt64) -> Bool {
    now >= periodEnd || spent[flow, default: 0] < Self.allowance
  }

  mutating func charge(_ flow: FlowKey, step: UInt64, at now: UInt64) {
    guard step >= Self.slowStep else { return }
    if now >= periodEnd { (periodEnd, spent) = (now + Self.period, [:]) }
    spent[flow, default: 0] += step
  }
}
