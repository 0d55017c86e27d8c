/// Decides which members of the store are *stalled*: they may respond to pings, but not to reads, or they have no
/// leader, or they lag a whole round behind another member. Their watches go stale without an error.
///
/// A member is stalled only if another has passed its probes all the while. So none is when the store has no quorum,
/// or when this process was paused.
///
/// Invariant: each member has at most one probe in flight.
struct MemberProbes: Sendable {
  enum Outcome: Equatable, Sendable {
    case failed
    /// `startedAt` is when the probe was sent.
    case passed(startedAt: Duration, stalled: [Stall])
  }

  /// A member whose connections are to be closed.
  struct Stall: Equatable, Sendable {
    var member: Int
    /// False if it has passed no probe since it was last reported.
    var isNew: Bool
  }

  private struct Member {
    var probe: (startedAt: Duration, floor: Int64)?
    /// That of its last response. It is not the highest ever, because a restored store has lower revisions.
    var revision: Int64 = 0
    var passing: (since: Duration, last: Duration)
    var reportedAt: Duration?
  }

  /// A stalled member may accept connections, and so get new watches. They are moved again this often.
  private static let reportInterval = Duration.seconds(5)

  private var members: [Member]

  init(count: Int, at now: Duration) {
    members = Array(repeating: Member(passing: (now, now)), count: count)
  }

  /// The store's revision as of the last round, or 0 if no member has told it.
  var revision: Int64 { members.map(\.revision).max() ?? 0 }

  /// Returns the members to probe.
  mutating func beginRound(at now: Duration) -> [Int] {
    let (idle, floor) = (members.indices.filter { members[$0].probe == nil }, revision)
    for index in idle { members[index].probe = (now, floor) }
    return idle
  }

  /// `revision` is nil if the probe has failed, and 0 if the member has responded without telling it.
  mutating func record(_ revision: Int64?, from index: Int, at now: Duration) -> Outcome {
    guard let probe = members[index].probe.take() else { preconditionFailure("no probe was in flight") }
    members[index].revision = revision ?? 0
    guard let revision, revision == 0 || revision >= probe.floor, now - probe.startedAt <= Fitness.limit
    else { return .failed }
    let before = members[index].passing
    let since = now - before.last > Fitness.limit ? now : before.since
    members[index].passing = (since, now)
    var stalled: [Stall] = []
    for (other, member) in members.enumerated() where now - max(member.passing.last, since) > Fitness.limit {
      if let last = member.reportedAt, now - last < Self.reportInterval { continue }
      stalled.append(Stall(member: other, isNew: member.reportedAt.map { $0 < member.passing.last } ?? true))
      members[other].reportedAt = now
    }
    return .passed(startedAt: probe.startedAt, stalled: stalled)
  }
}
