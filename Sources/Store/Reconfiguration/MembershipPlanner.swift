package import MemberTable
internal import PlantedBugs
package import Raft

/// Decides a leader's next step in making Raft's membership match the member table and the data directories that
/// respond. Every step is one log entry, so the next leader continues from wherever this one stopped.
///
/// A directory always enters as a learner and votes only once it has caught up, and a voter leaves only if the
/// rest have a live quorum. So no step costs the cluster its quorum.
package struct MembershipPlanner: Sendable {
  package enum Step: Hashable, Sendable {
    case change(MembershipChange, Reason, subject: MemberID)
    /// The removed member is out of the committed membership, so the table can drop it.
    case forget(UInt64)
  }

  package enum Reason: String, Sendable {
    case added = "added member has started; adding it as a learner"
    case newDirectory = "member returned with a new data directory; adding it as a learner"
    case returned = "member returned with its original data directory; removing the replacement learner"
    case promoted = "learner caught up; promoting it to a voter"
    case replaces = "learner caught up; promoting it to replace the lost member"
    case removed = "removing member"
  }

  /// The membership in force, which may not be committed yet.
  package var membership: Membership
  /// The applied table. If it is empty, the slots are those of `membership`.
  package var table: MemberTable
  /// The directories that the leader is connected to, and its own, in ascending order.
  package var present: [MemberID]
  /// Whether `membership` is known to be committed.
  package var isCommitted = true
  /// The members that were heard so recently that they may be alive, the leader included.
  package var heard: [MemberID]
  /// The voters that are known not to be ready. They may be heard and store nothing.
  package var unready: [MemberID] = []
  package var caughtUp: [MemberID] = []
  /// Removed members that keep their vote and their log for now, so that they can finish their clients' requests.
  package var draining: [MemberID] = []
  /// False if the operator has turned the strict reconfiguration check off.
  package var protectsQuorum = true

  package init(membership: Membership, table: MemberTable, present: [MemberID], heard: [MemberID]) {
    self.membership = membership
    self.table = table
    self.present = present
    self.heard = heard
  }

  /// Whether the passing of time alone cannot make a step due.
  package var isSettled: Bool {
    table.leaving.isEmpty && unwanted.isEmpty
      && present.filter(isWanted).allSatisfy { id in
        membership.voters.contains(id) && !membership.learners.contains(where: id.sharesSlot)
      }
  }

  package var nextStep: Step? {
    guard !membership.isJoint else { return nil }
    if isCommitted, let gone = table.leaving.first(where: { !membership.all.contains(where: $0.holds) }) {
      return .forget(gone.id)
    }
    return (unwanted.compactMap(removal) + present.filter(isWanted).compactMap(admission)).first
  }

  private var unwanted: [MemberID] { membership.all.filter { !isWanted($0) } }

  private func isWanted(_ id: MemberID) -> Bool {
    table.isEmpty ? membership.all.contains(where: id.sharesSlot) : table.member(holding: id.rawValue) != nil
  }

  private func isLive(_ id: MemberID) -> Bool { present.contains(id) && heard.contains(id) }

  private func removal(of id: MemberID) -> Step? {
    if membership.voters.contains(where: { id.sharesSlot(with: $0) && heard.contains($0) }),
      draining.contains(where: id.sharesSlot)
    {
      return nil
    }
    let rest = Membership(
      voters: membership.voters.filter { !id.sharesSlot(with: $0) },
      learners: membership.learners.filter { !id.sharesSlot(with: $0) })
    // As in `ChangeCheck`, a voter that is down may leave beside unready ones, because it adds nothing to their quorum.
    let isSafe =
      rest.voters == membership.voters
      || rest.hasQuorum { isLive($0) && !(isLive(id) && unready.contains($0)) }
    guard !rest.voters.isEmpty, isSafe || !protectsQuorum || Planted.has(.removalIgnoresQuorum) else {
      return nil
    }
    return .change(.set(voters: rest.voters, learners: rest.learners), .removed, subject: id)
  }

  /// Returns the next step for the slot in which `id` responds.
  private func admission(of id: MemberID) -> Step? {
    let (learners, others) = (
      membership.learners.filter(id.sharesSlot), membership.learners.filter { !id.sharesSlot(with: $0) }
    )
    let voter = membership.voters.first(where: id.sharesSlot)
    if id == voter {
      guard !learners.isEmpty else { return nil }
      return .change(.set(voters: membership.voters, learners: others), .returned, subject: id)
    }
    if let voter, heard.contains(voter) { return nil }
    guard learners == [id] else {
      let reason = voter == nil && learners.isEmpty ? Reason.added : .newDirectory
      return .change(.set(voters: membership.voters, learners: others + [id]), reason, subject: id)
    }
    guard caughtUp.contains(id) else { return nil }
    if let voter { return .change(.replace(voter, with: id), .replaces, subject: id) }
    guard table.member(holding: id.rawValue)?.isLearner != true else { return nil }
    return .change(.promote(id), .promoted, subject: id)
  }
}
