internal import Timing

/// Decides which API server takes the next request. One that failed is avoided for a time that doubles with
/// each failure in a row; time comes in from outside.
struct ServerChoice: Sendable {
  private struct Health {
    var failures = 0
    var avoidedUntil: ContinuousClock.Instant?
    var extraHandshakeTime = Duration.zero
    var handshakeTimedOutAt: ContinuousClock.Instant?
  }

  /// The best first.
  private enum Rank: Comparable {
    case direct(position: Int)
    case available(position: Int)
    case avoided(until: ContinuousClock.Instant, position: Int)
    case failingPings(avoidedUntil: ContinuousClock.Instant, position: Int)
    case tried
  }

  private static let backoff = Backoff(initial: .seconds(1), maximum: .seconds(60))
  /// Together with the connect timeout, client-go's 30 s.
  private static let handshakeBackoff = Backoff(initial: .seconds(5), maximum: .seconds(25))
  /// A firewall may pass the pings and drop TCP, so each new try of the direct path can cost a connect timeout.
  private static let directRetryInterval = Duration.seconds(600)

  /// The servers that have ever responded to a ping. A balancer never does.
  private(set) var pinged: Set<Int> = []
  /// The servers that respond to pings now.
  var responding: Set<Int> = [] { didSet { pinged.formUnion(responding) } }
  /// The servers that get no new requests, by the verdict of the pings.
  var failingPings: Set<Int> = []
  private var health: [Health]
  /// Where the search begins.
  private var first: Int
  /// Stays with the server that it changed over to, instead of going back to `first` when that lives again.
  private let stays: Bool
  private let offset: Int

  /// `start` is the preferred server; with `stays` it is one among equals. A random `offset` spreads the clients over
  /// the servers that respond to pings.
  init(count: Int, start: Int, stays: Bool, offset: Int = 0) {
    self.offset = offset
    health = Array(repeating: Health(), count: max(count, 1))
    first = start % health.count
    self.stays = stays
  }

  /// Returns the server with the best `Rank`. `tried` are those that have already had this request.
  func pick(_ now: ContinuousClock.Instant, except tried: Set<Int> = []) -> Int {
    let direct = directCount(tried: tried)
    var (best, directPosition) = ((index: first, rank: Rank.tried), offset)
    for position in health.indices {
      let index = (first + position) % health.count
      guard !tried.contains(index) else { continue }
      let until = max(health[index].avoidedUntil ?? now, now)
      var rank = until > now ? Rank.avoided(until: until, position: position) : .available(position: position)
      if failingPings.contains(index) {
        rank = .failingPings(avoidedUntil: until, position: position)
      } else if direct > 0, responding.contains(index) {
        let retryAt = health[index].handshakeTimedOutAt.map { $0 + Self.directRetryInterval } ?? now
        if max(until, retryAt) <= now { rank = .direct(position: directPosition % direct) }
        directPosition += 1
      }
      if rank < best.rank { best = (index, rank) }
    }
    return best.index
  }

  /// How many servers come before the preferred one, because that is a balancer. Behind it, a client would wait for
  /// the cut when a master is lost, whereas its own pings let it leave after 200 ms.
  private func directCount(tried: Set<Int>) -> Int {
    // After a failure that the pings do not explain, the path through the balancer is the better bet.
    guard !pinged.contains(first), tried.isSubset(of: failingPings) else { return 0 }
    let count = responding.count { !failingPings.contains($0) }
    // Pings fail a server only while another responds, so a lone one is no better than the balancer. But if it is the
    // survivor of two, the balancer may be on the master that has failed.
    return count >= 2 || !failingPings.isEmpty ? count : 0
  }

  /// It grows until the server responds, so that a slow path connects after all. There is none while another
  /// server has not failed, because a request is better off there.
  func extraHandshakeTime(_ index: Int) -> Duration {
    health.allSatisfy { $0.failures > 0 } ? health[index].extraHandshakeTime : .zero
  }

  /// `extraTime` is what the handshake had, so all the requests that have waited for it count as one.
  mutating func handshakeTimedOut(_ index: Int, _ now: ContinuousClock.Instant, despite extraTime: Duration) {
    health[index].handshakeTimedOutAt = now
    health[index].extraHandshakeTime = Self.handshakeBackoff.delay(after: extraTime)
  }

  mutating func worked(_ index: Int) {
    health[index] = Health()
    if stays { first = index }
  }

  /// `retryAfter`: what the server itself said, in seconds.
  mutating func failed(_ index: Int, _ now: ContinuousClock.Instant, retryAfter: Int = 0) {
    health[index].failures += 1
    let delay = Self.backoff.delay(afterFailures: health[index].failures)
    health[index].avoidedUntil = now + min(max(delay, .seconds(retryAfter)), Self.backoff.maximum)
  }
}
