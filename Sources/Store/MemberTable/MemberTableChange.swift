/// A log entry's change to the `MemberTable`. An ID names a slot, so that of any of its data directories serves.
package enum MemberTableChange: Hashable, Sendable {
  /// Fills an empty table with the members that the cluster already has.
  case bootstrap([MemberRecord])
  case add(id: UInt64, peerURLs: [String], isLearner: Bool)
  case remove(id: UInt64)
  /// Ends a removal, once Raft's membership no longer contains the member.
  case forget(id: UInt64)
  /// Removes all other members at once, when a new cluster is forced.
  case keepOnly(id: UInt64)
  case update(id: UInt64, peerURLs: [String])
  case promote(id: UInt64)
  /// A member announces its own settings. Nil peer URLs stay as they are.
  case publish(id: UInt64, name: String, clientURLs: [String], peerURLs: [String]?)
  /// Gives the ID of an added member to one data directory, for ever.
  case claim(id: UInt64, incarnation: UInt64)
}

/// Why a change of members was refused.
package enum MemberTableError: Error, Hashable, Sendable {
  case notFound
  /// The ID's slot is or was another member's, or a directory has already claimed the ID.
  case idExists
  case peerURLExists
  case invalidURLs
  case notLearner
  case tooManyLearners
  case tooManyMembers
  /// The learner has not caught up with the leader.
  case learnerNotReady
  /// Too few members have started for the quorum that the change would need.
  case notEnoughStarted
  /// Too few members are connected for the quorum that the change would need.
  case unhealthy
}
