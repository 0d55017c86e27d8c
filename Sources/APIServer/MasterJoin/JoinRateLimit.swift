internal import KubeClient

/// Limits join requests, which anybody may send and each of which reads from the store. One source cannot use up the
/// rate of the others.
package struct JoinRateLimit: Sendable {
  private static let maxSources = 1024

  private var all = TokenBucket(rate: 20, burst: 100)
  private var sources: [String: TokenBucket] = [:]

  package init() {}

  /// `remote` is an address with a port.
  package mutating func admits(_ remote: String, now: ContinuousClock.Instant) -> Bool {
    let source = String(remote[..<(remote.lastIndex(of: ":") ?? remote.endIndex)])
    if sources.count >= Self.maxSources, sources[source] == nil { sources = [:] }
    return sources[source, default: TokenBucket(rate: 2, burst: 30)].take(now) && all.take(now)
  }
}
