/// Fits the duration that a leader states in its Lease, and the interval of its renewals, to the time that they take.
///
/// Suppose that a write takes 3 s. The renewal sent at 0 s is confirmed at 3 s. The leader then leaves the Lease
/// alone for as long again: a fenced write commits only if no renewal is ahead of it in the store, so renewals back
/// to back would starve its own work. The next is sent at 6 s, and gets until 10.5 s. So the Lease states 11 s.
/// With the default settings, nothing is added to the duration for writes of up to half a second.
struct RenewalTiming: Sendable {
  /// An API server ends a request after a minute.
  private static let maxLatency = Duration.seconds(60)
  /// One slow write may have been an outage, and gets no more than upstream's Lease of 15 s.
  private static let maxSingleLatency = Duration.seconds(4)
  private static let sampleCount = 6

  private let settings: LeaderElection.Settings
  private var samples: [Duration] = []

  init(_ settings: LeaderElection.Settings) { self.settings = settings }

  mutating func record(latency: Duration) {
    samples = samples.suffix(Self.sampleCount - 1) + [min(latency, Self.maxLatency)]
  }

  private var latest: Duration { samples.last ?? .zero }

  /// A longer Lease delays a takeover. So one slow write lengthens only the next renewal, and two are remembered.
  private var expected: Duration {
    max(min(latest, Self.maxSingleLatency), samples.sorted().dropLast().last ?? .zero)
  }

  /// What the next claim adds to both the Lease's duration and the renew deadline.
  var extraSeconds: Int {
    let needed = max(settings.retryPeriod, expected * 2) + expected * 1.5
    return max(Int(((needed - settings.renewDeadline) / .seconds(1)).rounded(.up)), 0)
  }

  /// The time from sending a claim that lets the leader work for `validity` to sending the next.
  func interval(within validity: Duration) -> Duration {
    max(settings.retryPeriod, min(latest * 2, validity - latest * 1.5))
  }

  /// The time after which another request joins the `count` that have no response yet.
  func repeatDelay(unanswered count: Int) -> Duration {
    settings.retryPeriod * (1 << max(count - 1, 0)) + min(latest, expected)
  }
}
