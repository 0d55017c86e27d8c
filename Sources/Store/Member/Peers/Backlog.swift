internal import NIOCore

/// Tells whether data is queued on the way to a peer. The socket cannot, since the queue may be in a router or a
/// proxy. But a ping waits behind all earlier frames, so its pong confirms them.
struct Backlog {
  /// Heartbeats alone take many seconds to reach this many bytes.
  private static let smallest = 32 << 10
  private static let tolerance = TimeAmount.milliseconds(20)

  private var unconfirmedBytes = 0
  /// The first and last of the pings since all had their pongs, and the bytes before the last.
  private var pings: (first: NIODeadline, last: NIODeadline, bytes: Int)?

  /// Whether more than control frames may be under way.
  var hasData: Bool { unconfirmedBytes >= Self.smallest }

  /// Whether a frame that is sent now would probably wait behind data.
  func isDelaying(at now: @autoclosure () -> NIODeadline) -> Bool {
    guard hasData, let pings else { return false }
    return now() - pings.first >= Self.tolerance
  }

  mutating func sent(bytes: Int) { unconfirmedBytes += bytes }

  mutating func sentPing(at now: NIODeadline) { pings = (pings?.first ?? now, now, unconfirmedBytes) }

  mutating func receivedPong(toPingAt time: NIODeadline) {
    guard let pings, time >= pings.last else { return }
    unconfirmedBytes -= pings.bytes
    self.pings = nil
  }
}
