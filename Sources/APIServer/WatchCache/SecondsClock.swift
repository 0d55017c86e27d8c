/// Whole seconds since it was made: small enough to stand with each event.
struct SecondsClock: Sendable {
  private let origin = ContinuousClock.now

  var now: Int { second(of: .now) }

  func second(of instant: ContinuousClock.Instant) -> Int {
    Int((instant - origin).components.seconds)
  }

  func instant(of second: Int) -> ContinuousClock.Instant { origin + .seconds(second) }
}
