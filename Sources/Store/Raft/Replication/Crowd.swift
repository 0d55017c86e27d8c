/// Estimates how many clients are busy, to decide whether waiting requests should wait for more.
///
/// Releasing requests costs wake-ups and messages, however few they are. The most requests that were recently
/// outstanding at once prove that there are so many clients, and the next release waits for seven eighths of
/// them. For example, if 48 were released and 16 more arrived before their responses, it waits for 56.
///
/// Clients that send again after each response supply that many within one response time, so their wait scales
/// with the machine. A few clients never wait. The owner bounds the wait, because clients leave, and because
/// requests that arrive independently, or whose responses take long, may never be so many.
package struct Crowd: Hashable, Sendable {
  /// A moderate load reaches smaller numbers by chance, and waiting would double its latency.
  static let smallest = 16
  /// The clients are taken to have left if no request comes for so many nanoseconds after a release.
  static let memory: UInt64 = 20_000_000

  private var size = 0
  private var releasedAt = MonotonicTime(nanoseconds: 0)

  package init() {}

  /// `outstanding` includes the released requests. The estimate fades slowly, because clients send in bursts,
  /// but is dropped if a wait for it has timed out.
  package mutating func noteRelease(outstanding: Int, hasTimedOut: Bool, at now: MonotonicTime) {
    size = hasTimedOut ? outstanding : max(outstanding, size * 31 / 32)
    releasedAt = now
  }

  /// Called when requests have arrived. `outstanding` counts all that have no response yet.
  package mutating func observe(outstanding: Int, at now: MonotonicTime) {
    size = now.since(releasedAt) > Self.memory ? 0 : max(size, outstanding)
  }

  package func hasGathered(_ waiting: Int) -> Bool {
    size < Self.smallest || waiting * 8 >= size * 7
  }
}
