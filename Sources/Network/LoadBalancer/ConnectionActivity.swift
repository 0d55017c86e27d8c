internal import NIOCore

/// Guesses, from the direction and size of encrypted data, when a connection has no request under way.
///
/// The guess is wrong for an HTTP/2 connection on which one request has had a response while another waits.
struct ConnectionActivity {
  /// A TLS record with only an HTTP/2 acknowledgement, ping or window update is no larger.
  private static let maxControlBytes = 64
  /// The end of a handshake looks like a response, and the first request may be on its way already.
  private static let handshakeTime = TimeAmount.milliseconds(500)
  /// A client that paces its requests is least likely to send one just after a response.
  private static let shortSilence = TimeAmount.milliseconds(30)
  private static let longSilence = TimeAmount.milliseconds(700)

  private let openedAt: NIODeadline
  private var lastAt: NIODeadline
  private var awaitsResponse = true

  init(openedAt now: NIODeadline) { (openedAt, lastAt) = (now, now) }

  mutating func received(bytes: Int, fromServer: Bool, at now: NIODeadline) {
    lastAt = now
    if bytes > Self.maxControlBytes { awaitsResponse = !fromServer }
  }

  /// Returns when to close the connection unless more data comes, or nil while a response is missing.
  func closingTime(drainingSince start: NIODeadline) -> NIODeadline? {
    guard !awaitsResponse else { return nil }
    return lastAt
      + (lastAt >= max(start, openedAt + Self.handshakeTime) ? Self.shortSilence : Self.longSilence)
  }
}
