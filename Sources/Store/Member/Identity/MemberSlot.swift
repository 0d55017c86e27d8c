internal import Bytes
package import Raft
internal import StoreConfiguration

/// A configured member's place in the cluster. Several data directories may hold it in succession. Each has a
/// member ID that is never reused, because a lost directory takes its votes and acknowledged entries with it.
///
/// Every directory that tries to bootstrap the cluster in this slot uses `initialID`, which follows from
/// `cluster.conf`. Only the first that the peers meet ever votes under it (`DataIdentity`). A later directory
/// derives its ID from its incarnation, so nobody has to assign that ID, and it cannot be assigned twice.
package struct MemberSlot: Hashable, Sendable {
  package let initialID: MemberID

  package init(initialID: MemberID) {
    self.initialID = initialID
  }

  /// Returns whether the ID belongs to this slot, for any directory.
  package func holds(_ id: MemberID) -> Bool {
    ClusterConfiguration.isSameSlot(id.rawValue, initialID.rawValue)
  }

  /// Returns the ID of a later directory in this slot, which is never `initialID`.
  package func id(ofDirectory incarnation: UInt64) -> MemberID {
    let mask = ClusterConfiguration.slotMask
    // Incarnations are timestamps with similar bits, so they are mixed.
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
