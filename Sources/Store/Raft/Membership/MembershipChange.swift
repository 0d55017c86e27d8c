/// A change from one membership to the next. A change of voters goes through a joint membership, which the
/// leader leaves automatically once it is committed.
public enum MembershipChange: Hashable, Sendable {
  /// Adds a member that receives the log but does not vote. It starts with `Membership.none`.
  case addLearner(MemberID)
  /// Makes a learner a voter. It is refused as `.notReady` until the learner has caught up.
  case promote(MemberID)
  /// Removes a voter or a learner.
  case remove(MemberID)
  /// Removes a voter and promotes a learner in one change.
  case replace(MemberID, with: MemberID)
  /// Changes to an arbitrary set of members.
  case set(voters: [MemberID], learners: [MemberID])
}
