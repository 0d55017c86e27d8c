internal import Bytes
internal import Configuration
package import Raft

/// A configured member's place in the cluster. Several data directories may hold it one after the other, each
/// under an ID of its own that is never another's: a directory that is lost has taken its votes with it, and what
/// it acknowledged.
///
/// The directories that bootstrap the cluster share one ID, `initialID`, which follows from `cluster.conf`; of them only
/// the first that its peers meet ever votes (`DataIdentity`). A directory that comes later takes the ID that
/// follows from its incarnation, so that nobody has to assign it, and nobody can give it away twice.
package struct MemberSlot: Hashable, Sendable {
  package let initialID: MemberID

  package init(initialID: MemberID) {
    self.initialID = initialID
  }

  /// Whether this is an ID of the slot, whichever directory's.
  package func holds(_ id: MemberID) -> Bool {
    ClusterConfiguration.isSameSlot(id.rawValue, initialID.rawValue)
  }

  /// The ID of a directory that comes later; never `initialID`.
  package func id(ofDirectory incarnation: UInt64) -> MemberID {
    let mask = ClusterConfiguration.slotMask
    // Mixed, since incarnations are times, and alike.
    let id = initialID.rawValue & mask | SplitMix64.mixed(incarnation) & ~mask
    return MemberID(id == initialID.rawValue ? id ^ 1 : id)
  }
}

extension ClusterConfiguration {
  func slot(of member: MemberConfiguration) -> MemberSlot {
    MemberSlot(initialID: MemberID(memberID(of: member)))
  }

  /// The IDs with which this configuration bootstraps a cluster.
  var initialVoters: [MemberID] { founders.map { slot(of: $0).initialID } }
}
