/// Pauses that double, with jitter, so that clients which lost the same server don't come back together.
/// After a quiet time they begin anew. client-go's reflector has the same numbers.
struct Backoff: Sendable {
  private let shortest: Duration
  private let longest: Duration
  private let resetAfter: Duration
  private var current: Duration
  private var lastAt: ContinuousClock.Instant?
  private var random: SplitMix

  init(
    shortest: Duration = .milliseconds(800), longest: Duration = .seconds(30),
    resetAfter: Duration = .seconds(120),
    seed: UInt64
  ) {
    self.shortest = shortest
    self.longest = longest
    self.resetAfter = resetAfter
    current = shortest
    random = SplitMix(state: seed)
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

/// Sebastiano Vigna's SplitMix64: enough to spread times, and the same after the same seed.
struct SplitMix: RandomNumberGenerator, Sendable {
  var state: UInt64

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }
}
