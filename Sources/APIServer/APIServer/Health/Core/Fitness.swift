/// Decides whether this API server can do its work, from checks that it repeats on itself.
///
/// It is unfit while a check is overdue, so a server that hangs need not do anything to be found out. After such a
/// gap it has missed changes, and is fit again only once *all* watch caches have caught up. For example, a server
/// that was frozen for a minute is unfit when it wakes, catches up after its first response from the store, and is
/// fit a moment later. A check that takes longer than the limit does not pass, so a steady lag causes no flapping.
struct Fitness: Sendable {
  enum Check: CaseIterable, Sendable {
    case eventLoops
    case store
    case caches

    var failure: String {
      switch self {
      case .eventLoops: "its event loops do not respond"
      case .store: "no member of the store responds and has a leader"
      case .caches: "a watch cache lags behind the store"
      }
    }
  }

  enum Verdict: Equatable, Sendable {
    case fit
    /// Servers that get the store back together catch up at different speeds, and the slower must keep its clients.
    case catchingUp
    case unfit(Check)
  }

  /// A little more than two periods, so that one check may fail, as in an election.
  static let limit = Duration.milliseconds(900)
  private static let catchUpTime = Duration.seconds(2)

  private var passedAt: [Check: Duration]
  /// Set until a check of all caches has passed that began at `since` or later.
  private var catchUp: (since: Duration, deadline: Duration)?

  init(at now: Duration) {
    passedAt = Dictionary(uniqueKeysWithValues: Check.allCases.map { ($0, now) })
  }

  /// Whether a check of the caches that begins now must cover all of them. Otherwise one is enough.
  var needsAllCaches: Bool { catchUp != nil }

  func verdict(at now: Duration) -> Verdict {
    if let check = [Check.eventLoops, .store].first(where: { isOverdue($0, at: now) }) {
      return .unfit(check)
    }
    if let catchUp { return now < catchUp.deadline ? .catchingUp : .unfit(.caches) }
    return isOverdue(.caches, at: now) ? .unfit(.caches) : .fit
  }

  /// The time until the next round of checks.
  func period(at now: Duration) -> Duration { .milliseconds(verdict(at: now) == .fit ? 400 : 100) }

  mutating func recordSuccess(of check: Check, startedAt start: Duration, at now: Duration) {
    guard now - start <= Self.limit else {
      if check == .caches { catchUp = (now, catchUp?.deadline ?? now) }
      return
    }
    if check == .caches {
      if let since = catchUp?.since, start >= since { catchUp = nil }
    } else if isOverdue(check, at: now) {
      catchUp = (now, now + Self.catchUpTime)
    }
    passedAt[check] = now
  }

  private func isOverdue(_ check: Check, at now: Duration) -> Bool {
    now - passedAt[check, default: .zero] > Self.limit
  }
}
