internal import Bytes

/// Pauses that double, with jitter, so that clients which lost the same server don't come back together.
/// After a quiet time they begin anew. client-go's reflector has the same numbers.
struct Backoff: Sendable {
  private let shortest: Duration
  private let longest: Duration
  private let resetAfter: Duration
  private var current: Duration
  private var lastAt: ContinuousClock.Instant?
  private var random: SplitMix64

  init(
    shortest: Duration = .milliseconds(800), longest: Duration = .seconds(30),
    resetAfter: Duration = .seconds(120),
    seed: UInt64
  ) {
    self.shortest = shortest
    self.longest = longest
    self.resetAfter = resetAfter
    current = shortest
    random = SplitMix64(seed: seed)
  }

  /// From the current length to twice that.
  mutating func next(_ now: ContinuousClock.Instant) -> Duration {
    if let lastAt, now - lastAt > resetAfter { current = shortest }
    lastAt = now
    let pause = current * Double.random(in: 1...2, using: &random)
    current = min(current * 2, longest)
    return pause
  }
}
