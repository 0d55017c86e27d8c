/// Decides whether a request is sent again, by client-go's rules, and by ours where there are several
/// servers: another one is asked at once instead of waiting for the same.
///
/// Invariant: what a server may have done already is never sent twice, unless it changes nothing.
struct CallAttempts: Sendable {
  enum Outcome: Sendable, Hashable {
    /// The server could not be reached.
    case unsent
    /// The server left it alone, by a GOAWAY or by closing a new connection. Behind a balancer, the next may take it.
    case refused
    /// The connection broke while the answer was awaited.
    case brokenOff
    case timedOut
    case responded(status: Int, retryAfter: Int?)

    var wasSent: Bool { self != .unsent && self != .refused }
  }

  enum Verdict: Sendable, Hashable {
    /// The outcome stands.
    case accept
    case askAnother
    case wait(seconds: Int)
  }

  private static let maxWaits = 10

  /// Of this round; a wait begins another.
  private(set) var tried: Set<Int> = []
  private var waits = 0
  private let servers: Int
  private let changesNothing: Bool

  init(servers: Int, changesNothing: Bool) {
    self.servers = servers
    self.changesNothing = changesNothing
  }

  mutating func judge(_ outcome: Outcome, from server: Int) -> Verdict {
    tried.insert(server)
    let hasAnother = tried.count < servers
    switch outcome {
    case .unsent:
      return hasAnother ? .askAnother : .accept
    case .refused:
      if hasAnother { return .askAnother }
      // A write does not wait here, where its sender could not withdraw it after losing its Lease.
      return waits == 0 ? wait(0) : changesNothing ? wait(1) : .accept
    case .brokenOff:
      guard changesNothing else { return .accept }
      return hasAnother ? .askAnother : wait(1)
    case .timedOut:
      return changesNothing && hasAnother ? .askAnother : .accept
    case .responded(let status, let retryAfter):
      guard status == 429 || status >= 500 else { return .accept }
      // With Retry-After a server says that it did nothing, for any verb.
      if let retryAfter { return hasAnother ? .askAnother : wait(retryAfter) }
      return status == 503 && changesNothing && hasAnother ? .askAnother : .accept
    }
  }

  private mutating func wait(_ seconds: Int) -> Verdict {
    guard waits < Self.maxWaits else { return .accept }
    waits += 1
    tried = []
    return .wait(seconds: max(seconds, 0))
  }
}
