/// Estimates how many clients are busy, to decide whether waiting requests should wait for more.
///
/// Releasing requests costs wake-ups and messages, however few they are. The most requests that were
/// outstanding at once since the last release prove that there are so many clients, and the next release waits
/// for most of them. For example, if 48 were released and 16 more arrived before their responses, it waits for
/// 48 of those 64.
///
/// Clients that wait for their responses can always supply that many, so they never wait for a timer. Requests
/// that arrive independently gather for three times as long as a response takes. Either way the wait scales
/// with the machine, and a few clients never wait. The owner bounds the wait, for when the clients have left.
package struct Crowd: Sendable {
  /// The clients are taken to have left if no request comes for so many nanoseconds after a release.
  static let memory: UInt64 = 20_000_000

  /// The limits that are still being measured.
  package nonisolated(unsafe) static var limits = (
    smallest: 8, leaderShare: 14, inboxShare: 14, diskMultiple: 4, leaderWait: 10_000_000,
    proposalWait: 4_000_000, readWait: 4_000_000, fullEntries: 512, fullBytes: 1_048_576, keptShare: 31
  )

  private var size = 0
  private var releasedAt = MonotonicTime(nanoseconds: 0)

  package init() {}

  /// `outstanding` includes the released requests. The estimate fades slowly, because clients send in bursts,
  /// but is dropped if a wait for it has timed out.
  package mutating func noteRelease(outstanding: Int, hasTimedOut: Bool, at now: MonotonicTime) {
    size = hasTimedOut ? outstanding : max(outstanding, size * Self.limits.keptShare / 32)
    releasedAt = now
  }

  /// Called when requests have arrived. `outstanding` counts all that have no response yet.
  package mutating func observe(outstanding: Int, at now: MonotonicTime) {
    size = now.since(releasedAt) > Self.memory ? 0 : max(size, outstanding)
  }

  package func hasGathered(_ waiting: Int, share: Int) -> Bool {
    size < Self.limits.smallest || waiting * 16 >= size * share
  }
}
