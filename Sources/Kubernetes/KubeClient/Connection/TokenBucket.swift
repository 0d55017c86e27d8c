/// So many a second on average, and `burst` at once at most.
package struct TokenBucket: Sendable {
  private let rate: Double
  private let burst: Double
  /// Below zero: taken in advance.
  private var tokens: Double
  private var countedAt: ContinuousClock.Instant?

  /// `rate` must be above zero, and is a second's.
  package init(rate: Double, burst: Int) {
    self.rate = rate
    self.burst = Double(burst)
    tokens = self.burst
  }

  /// Takes one, and says after how long it is there.
  package mutating func reserve(_ now: ContinuousClock.Instant) -> Duration {
    refill(now)
    tokens -= 1
    return tokens >= 0 ? .zero : .seconds(-tokens / rate)
  }

  /// Takes one where there is one.
  package mutating func take(_ now: ContinuousClock.Instant) -> Bool {
    refill(now)
    guard tokens >= 1 else { return false }
    tokens -= 1
    return true
  }

  private mutating func refill(_ now: ContinuousClock.Instant) {
    if let countedAt, now > countedAt { tokens = min(burst, tokens + (now - countedAt) / .seconds(1) * rate) }
    countedAt = max(now, countedAt ?? now)
  }
}
