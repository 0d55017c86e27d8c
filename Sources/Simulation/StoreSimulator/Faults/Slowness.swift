/// A condition that makes a cluster slow, and under which it must still serve. See `ProgressCheck`.
package enum Slowness: CaseIterable, Sendable {
  /// Each value takes up to two seconds to reach the followers.
  case largeValues
  /// Writers queue more data than the links carry within a request's timeout.
  case fullLinks
  /// A round trip takes 200 to 800 ms.
  case longRoundTrips
  /// Each write to any member's log takes 1 to 3 s.
  case slowDisks
  /// The leader and its followers pause in turn, for 0.1 to 1.5 s.
  case pauses
  /// The last member is an arbiter with a tenth of a core: it runs for 10 ms of every 100, unless it leads.
  case throttledArbiter
}
