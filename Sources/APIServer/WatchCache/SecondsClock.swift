/// Counts whole seconds since its creation, which gives a timestamp small enough to keep with each event.
struct SecondsClock: Sendable {
  let runtime: any CacheRuntime
  private let origin: ContinuousClock.Instant

  init(_ runtime: any CacheRuntime = SystemRuntime()) {
    self.runtime = runtime
    origin = runtime.now
  }

  var now: Int { second(of: runtime.now) }

  func second(of instant: ContinuousClock.Instant) -> Int {
    Int((instant - origin).components.seconds)
  }

  func instant(of second: Int) -> ContinuousClock.Instant { origin + .seconds(second) }
}
