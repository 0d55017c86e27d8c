/// Tells an election, which requests wait for, from an outage, in which they fail at once.
///
/// An election can take several election timeouts, whose length an API server does not know. It can only succeed
/// if a majority of the members is running, though, so the members that respond decide how long to wait.
package struct OutageDetector: Sendable {
  /// What has become of the last probe of a member.
  package enum MemberStatus: Sendable, Equatable {
    case responding
    /// It refused the connection, or closed it.
    case down
    /// It did not respond in time.
    case silent
  }

  /// Long enough for a member to restart.
  private static let withoutMajority = Duration.seconds(3)
  /// If no member is known to be up or down, this machine may be the one that is stalled.
  private static let withoutEvidence = Duration.seconds(15)
  /// Several rounds of an election with a timeout of many seconds.
  private static let withMajority = Duration.seconds(45)

  private var failingSince: Duration?

  package init() {}

  package mutating func readSucceeded() { failingSince = nil }

  /// Records that a linearizable read failed. Returns the cause of the outage, or nil if requests should still wait.
  package mutating func readFailed(
    members: [(endpoint: String, status: MemberStatus)], now: Duration
  ) -> String? {
    let elapsed = now - (failingSince ?? now)
    failingSince = failingSince ?? now
    let missing = members.filter { $0.status != .responding }
    guard missing.count * 2 >= members.count else {
      guard elapsed >= Self.withMajority else { return nil }
      if members.count == 1 {
        return Self.cause(
          onlyMember: members[0].endpoint, "has served no read for \(elapsed.components.seconds) s")
      }
      return
        "the store has had no working leader for \(elapsed.components.seconds) s, although a majority of its "
        + "members responds; check their logs and the network between them"
    }
    let hasEvidence = members.contains { $0.status != .silent }
    guard elapsed >= (hasEvidence ? Self.withoutMajority : Self.withoutEvidence) else { return nil }
    if members.count == 1 { return Self.cause(onlyMember: members[0].endpoint, "cannot be reached") }
    return "the store has no quorum: \(missing.count) of \(members.count) members cannot be reached "
      + "(\(missing.map(\.endpoint).joined(separator: ", "))); start them, or check with `tern status`"
  }

  /// A master's API server uses only that master's member, and so cannot tell how many others are running.
  private static func cause(onlyMember endpoint: String, _ problem: String) -> String {
    "\(endpoint), the only member of the store that this API server uses, \(problem); "
      + "`tern status` shows all members, and whether they have a quorum"
  }
}
