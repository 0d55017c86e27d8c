internal import Timing

/// Decides which API server takes the next request. One that failed is avoided for a time that doubles with
/// each failure in a row; time comes in from outside.
struct ServerChoice: Sendable {
  private struct Health {
    var failures = 0
    var avoidedUntil: ContinuousClock.Instant?
    var extraHandshakeTime = Duration.zero
  }

  private static let backoff = Backoff(initial: .seconds(1), maximum: .seconds(60))
  /// Together with the connect timeout, client-go's 30 s.
  private static let handshakeBackoff = Backoff(initial: .seconds(5), maximum: .seconds(25))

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

  /// The first that isn't avoided, or else the one whose time is up soonest; none of `tried` while there are
  /// others. One of `lastResorts` is taken only when all others have been tried.
  func pick(_ now: ContinuousClock.Instant, except tried: Set<Int> = [], lastResorts: Set<Int> = []) -> Int {
    if !lastResorts.isEmpty, tried.union(lastResorts).count < health.count {
      return pick(now, except: tried.union(lastResorts))
    }
    var best: (index: Int, until: ContinuousClock.Instant)?
    for step in health.indices {
      let index = (first + step) % health.count
      guard !tried.contains(index) else { continue }
      guard let until = health[index].avoidedUntil, until > now else { return index }
      if best.map({ until < $0.until }) ?? true { best = (index, until) }
    }
    return best?.index ?? first
  }

  /// Returns a server that responds to pings, if the preferred one does not. That is a balancer: behind it, a client
  /// would wait for the cut when a master is lost, whereas its own pings let it leave after 200 ms. It takes two such
  /// servers, because pings fail one only while another responds.
  func pickPinged(_ pinged: [Int], _ now: ContinuousClock.Instant, except: Set<Int>) -> Int? {
    guard pinged.count >= 2, !pinged.contains(first) else { return nil }
    return pinged.indices.lazy.map { pinged[($0 + offset) % pinged.count] }.first { index in
      // A firewall may pass the pings and drop TCP, and each new try would then cost a request its connect timeout.
      let rest: Duration = health[index].extraHandshakeTime > .zero ? .seconds(600) : .zero
      return !except.contains(index) && health[index].avoidedUntil.map { $0 + rest <= now } ?? true
    }
  }

  /// It grows until the server responds, so that a slow path connects after all. There is none while another
  /// server has not failed, because a request is better off there.
  func extraHandshakeTime(_ index: Int) -> Duration {
    health.allSatisfy { $0.failures > 0 } ? health[index].extraHandshakeTime : .zero
  }

  /// `extraTime` is what the handshake had, so all the requests that have waited for it count as one.
  mutating func handshakeTimedOut(_ index: Int, despite extraTime: Duration) {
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
