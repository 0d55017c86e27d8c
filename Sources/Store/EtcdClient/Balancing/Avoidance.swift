package import NIOCore

/// Why a client's new calls go to other members.
package enum AvoidanceReason: Hashable, Sendable {
  /// The member responds late or not at all. It may be dead, or its link may be full of this client's own calls.
  case silent
  /// The member responds, but has no leader or lags.
  case stale
}

/// Decides what becomes of the calls that are under way at an avoided member.
///
/// Bytes that arrive are progress. For example, a watch event of 1 MB fills a slow link, so pings are late and the
/// member is avoided. If the watch moved, it would start that event again on the next link, and never finish it.
package struct Avoidance: Sendable {
  /// How often the connections are looked at, and the silence after which their calls move.
  static let period = TimeAmount.milliseconds(100)
  private static let cutAfter = TimeAmount.seconds(2)

  var reason: AvoidanceReason
  let since: NIODeadline

  /// Whether the calls of a connection go on at another member.
  package func movesCalls(lastHeard: NIODeadline, at now: NIODeadline) -> Bool {
    reason == .stale || now - lastHeard >= Self.period
  }

  /// Whether a connection is closed. An idle one stays if it has worked since the member is avoided.
  /// - requestBytes: of the calls under way. Nothing arrives while they are uploaded, so they get the time of 1 Mbit/s.
  func cuts(lastHeard: NIODeadline, hasCalls: Bool, requestBytes: Int, at now: NIODeadline) -> Bool {
    let limit = Self.cutAfter + .microseconds(8 * Int64(requestBytes))
    return (hasCalls || lastHeard <= since) && now - max(lastHeard, since) >= limit
  }
}
