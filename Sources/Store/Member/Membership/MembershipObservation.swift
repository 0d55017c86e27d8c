internal import Raft
internal import Sockets
internal import StoreConfiguration

/// What `ClusterMembership` is shown of the other parts of the member, at the moment of a call.
struct MembershipObservation {
  var now: MonotonicTime
  /// Nil until this member may vote. The copy must not outlive the call, or Raft's next step would copy its log.
  var raft: Raft?
  /// In the order of their slots.
  var links: [LinkState] = []
  /// The applied membership, which is at least as new as the last applied batch that was reported.
  var appliedMembership: Membership
  /// The index of the entry, checkpoint or snapshot that it came from.
  var membershipIndex: LogIndex = 0
  /// The voters that are known not to be ready, and this member if it is not.
  var unready: [MemberID] = []

  var leader: MemberID? { raft?.status.leader }
  var hasEntries: Bool { raft.map { $0.lastIndex >= $0.firstIndex } ?? false }
  var connected: [MemberID] { links.compactMap(\.peer) }

  /// Returns the link that is open to exactly this data directory.
  func link(to id: MemberID) -> LinkState? { links.first { $0.peer == id } }

  func link(toSlotOf id: MemberID) -> LinkState? { links.first { $0.slot.holds(id) } }
}

/// The state of a `PeerLink`, which explains most of the fields.
struct LinkState {
  var slot: MemberSlot
  var peer: MemberID?
  var peerState: Hello.MembershipState?
  var speaksVersion4 = false
  var wasTried = false
  var wasRedirected = false
  var target: MemberURL?
  var dialFailure: ConnectionFailure?
  /// Whether `peer` has a connection to this member too.
  var hasCalledBack = false
  /// Whether more than one data directory has lately sent under this slot.
  var isContested = false
}
