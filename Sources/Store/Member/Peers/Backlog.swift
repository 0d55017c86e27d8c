internal import NIOCore
internal import Raft

/// Tells whether data is queued on the way to a peer. The socket cannot, since the queue may be in a router or a
/// proxy. But a ping waits behind all earlier frames, so its pong confirms them.
struct Backlog {
  /// Heartbeats alone take many seconds to reach this many bytes.
  private static let smallest = 32 << 10
  private static let tolerance = TimeAmount.milliseconds(20)
  /// Somewhat less than TCP's shortest retransmission timeout of 200 ms.
  private static let longestGap = TimeAmount.milliseconds(150)
  private static let pingLimit = 128

  private var sentBytes = 0
  private var confirmedBytes = 0
  /// The pings that await their pongs, oldest first, each with `sentBytes` at its time.
  private var pings: [(at: NIODeadline, bytes: Int)] = []
  private var respondedAt = NIODeadline.distantPast

  /// Whether more than control frames may be under way.
  var hasData: Bool { sentBytes - confirmedBytes >= Self.smallest }

  /// Whether a frame that is sent now would probably wait behind data.
  func isDelaying(at now: @autoclosure () -> NIODeadline) -> Bool {
    guard hasData, let oldest = pings.first else { return false }
    return now() - oldest.at >= Self.tolerance
  }

  /// Whether the data accounts for a follower's silence. It responds to each part of an append, so a full link
  /// causes only short gaps. Longer ones mean loss.
  func explains(silence: TimeAmount) -> Bool { hasData && silence < Self.longestGap }

  /// Whether data is under way, and the peer has seemed to receive since this time.
  func isDraining(since time: NIODeadline) -> Bool { hasData && respondedAt > time }

  mutating func sent(bytes: Int) { sentBytes += bytes }

  mutating func sentPing(at now: NIODeadline) {
    if pings.count == Self.pingLimit { pings.removeLast() }
    pings.append((now, sentBytes))
  }

  mutating func receivedPong(toPingAt time: NIODeadline, at now: NIODeadline) {
    respondedAt = now
    guard let last = pings.lastIndex(where: { $0.at <= time }) else { return }
    confirmedBytes = pings[last].bytes
    pings.removeFirst(last + 1)
  }

  /// A follower that receives nothing only campaigns. A leader's messages all count, because it does not respond to
  /// the parts of a forwarded write.
  mutating func received(_ content: Message.Content, at now: NIODeadline) {
    switch content {
    case .preVote, .vote: break
    default: respondedAt = now
    }
  }
}
