/// One member of the cluster, as the log describes it.
package struct MemberRecord: Hashable, Sendable {
  /// The ID of the member's first data directory. Later directories share its slot: see `MemberTable.slotMask`.
  package var id: UInt64
  /// Empty until the member has started and published it.
  package var name: String
  package var peerURLs: [String]
  /// Empty until the member has started and published them.
  package var clientURLs: [String]
  /// Whether the member stays a learner until a client promotes it.
  package var isLearner: Bool
  /// Whether the cluster was bootstrapped with this member.
  package var isInitial: Bool
  /// The incarnation of the data directory that may use `id`. It is nil for an added member that no
  /// directory has claimed yet, and for an initial member whose first directory the leader did not know.
  package var incarnation: UInt64?

  package init(
    id: UInt64, name: String = "", peerURLs: [String], clientURLs: [String] = [], isLearner: Bool = false,
    isInitial: Bool = false, incarnation: UInt64? = nil
  ) {
    self.id = id
    self.name = name
    self.peerURLs = peerURLs
    self.clientURLs = clientURLs
    self.isLearner = isLearner
    self.isInitial = isInitial
    self.incarnation = incarnation
  }

  /// Whether the member was added and has never started. Even if it is listed as a voter, it counts in no quorum.
  package var isUnstarted: Bool { !isInitial && name.isEmpty && incarnation == nil }
}
