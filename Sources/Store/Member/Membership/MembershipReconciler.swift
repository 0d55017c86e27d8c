internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration

/// Moves Raft's membership towards the member table while this member leads. It keeps what `MembershipPlanner` needs
/// to know of the past: which learners keep up, and since when members have been leaving.
///
/// For example, after `member add` it asks for a learner. It then waits, looking every `interval`, until that learner
/// has caught up, and asks for its promotion. Then it is settled.
///
/// Invariants: it takes a step only in a term of which an entry is applied, because only then does the table include
/// all changes of earlier leaders. No measurement of a learner outlasts the leadership in which it was made.
struct MembershipReconciler {
  /// What the member knows besides Raft's state.
  struct Observation {
    var myself: MemberID
    var connected: [MemberID]
    var unready: [MemberID] = []
    var table: MemberTable
    var appliedMembership: Membership
    var appliedTerm: Term
    /// In nanoseconds.
    var electionTimeout: UInt64
  }

  enum Plan {
    case settled
    /// Take the step, if there is one, and reconcile again after `interval` at the latest.
    case unsettled(MembershipPlanner.Step?)
  }

  static let interval = TimeAmount.milliseconds(100)
  /// For how many nanoseconds a removed member keeps its vote, so that it can finish its clients' requests.
  private static let drainTime: UInt64 = 1_000_000_000

  private let protectsQuorum: Bool
  private var leadership: (term: Term, catchUp: CatchUp)?
  /// When each leaving member was first seen as such.
  private var leavingSince: [(id: MemberID, at: MonotonicTime)] = []

  init(protectsQuorum: Bool) {
    self.protectsQuorum = protectsQuorum
  }

  /// The learners that may be promoted.
  var caughtUp: [MemberID] { leadership?.catchUp.caughtUp ?? [] }

  mutating func demote() { leadership = nil }

  /// Takes in the members that are leaving, and returns those that were not before.
  mutating func noteLeaving(_ leaving: [MemberRecord], at now: MonotonicTime) -> [MemberRecord] {
    let before = leavingSince
    leavingSince = leaving.map { record in
      before.first { record.holds($0.id) } ?? (MemberID(record.id), now)
    }
    return leaving.filter { record in !before.contains { record.holds($0.id) } }
  }

  mutating func reconcile(_ raft: borrowing Raft, _ seen: Observation, at now: MonotonicTime) -> Plan {
    let (status, membership, progress) = (raft.status, raft.membership, raft.progress)
    precondition(status.role == .leader, "only a leader changes the membership")
    precondition(leadership?.term ?? status.term == status.term, "learners were measured in another term")
    let present = (seen.connected + [seen.myself]).sorted()
    let learners = progress.filter {
      membership.learners.contains($0.id) && present.contains($0.id) && $0.mode == .replicate
    }
    var catchUp = leadership?.catchUp ?? CatchUp()
    catchUp.observe(
      learners.map { ($0.id, $0.match) }, lastIndex: raft.lastIndex, at: now,
      limit: max(seen.electionTimeout, 10 * UInt64(Self.interval.nanoseconds)))
    leadership = (status.term, catchUp)

    let heard = progress.filter { now.since($0.lastHeard) < 2 &* seen.electionTimeout }.map(\.id)
    var planner = MembershipPlanner(
      membership: membership, table: seen.table, present: present, heard: heard + [seen.myself])
    planner.unready = seen.unready
    planner.isCommitted = membership == seen.appliedMembership
    planner.caughtUp = catchUp.caughtUp.filter(heard.contains)
    planner.draining = leavingSince.filter { now.since($0.at) < Self.drainTime }.map(\.id)
    planner.protectsQuorum = protectsQuorum
    return planner.isSettled ? .settled : .unsettled(seen.appliedTerm == status.term ? planner.nextStep : nil)
  }
}
