import Timing

extension Duration {
  /// The time until the next round of periodic work with this period, which is at least half of it.
  ///
  /// An idle process spends most of its CPU time on waking up. Rounds begin at multiples of their period on the
  /// monotonic clock, so all such work of a machine shares its wake-ups.
  package var untilNextRound: Duration {
    let now = Clocks.uptime
    return (now + self / 2).nextMultiple(of: self) - now
  }
}

extension Task<Never, Never> {
  /// Sleeps for `period.untilNextRound`. Returns false if the task is cancelled.
  @discardableResult
  package static func nextRound(of period: Duration) async -> Bool {
    (try? await sleep(for: period.untilNextRound)) != nil
  }
}
