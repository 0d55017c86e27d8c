internal import KubeObject

extension ComponentTime {
  private static let renewalRound = Duration.milliseconds(500)
  /// The two clocks drift apart, which must not cost a whole round.
  private static let renewalTolerance = Duration.milliseconds(2)

  /// The uptime at which to renew a Lease that is due after `interval`: the last half second of the wall clock until
  /// then.
  ///
  /// Leases are all that an idle cluster writes. Renewals that leave together share one Raft batch and one sync, also
  /// from different machines as far as their clocks agree. Long intervals stay as they are, because they are those of
  /// large clusters, which are better off without bursts.
  package func renewalTime(after interval: Duration) -> Duration {
    guard (Self.renewalRound...Self.renewalRound * 5).contains(interval) else { return uptime + interval }
    let latest = interval + Self.renewalTolerance
    let excess = (latest + .nanoseconds(now.nanoseconds)).attoseconds % Self.renewalRound.attoseconds
    return uptime + latest - Duration(attoseconds: excess)
  }
}
