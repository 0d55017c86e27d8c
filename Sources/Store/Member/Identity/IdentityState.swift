internal import Keyspace
internal import MemberTable
internal import Raft
internal import StoreConfiguration

/// Who a running member is, and whether it may vote: its `DataIdentity`, with what its peers have said about it.
///
/// A directory goes through three states. While it is *blank*, it has never been in a term, and may change its member
/// ID or its cluster any number of times. Once it is *admitted*, Raft may start. From its first term on, its IDs are
/// *final*, because a vote or an acknowledgement may depend on them. For example, an emptied founder starts under its
/// initial ID, is refused by a peer that knew its predecessor, takes an ID of its own, and is then admitted at once.
///
/// Invariants: the IDs change only in term 0, and `published` always has the same ones. What peers have said under an
/// earlier ID is forgotten with it. A founder is admitted only by its peers, and an added member only by the log.
struct IdentityState {
  enum IDChange {
    /// A peer knows an earlier directory under the initial ID.
    case ownID
    case recoveredCluster(UInt64)
    /// The member table has another slot for this member. See `JoinStep`.
    case slot(MemberSlot, cluster: UInt64, claims: Bool, addedName: String?)
  }

  /// A peer that has accepted this directory's handshake.
  struct Contact {
    var id: MemberID
    var slot: MemberSlot
    /// Whether a lineage may still come. A peer that has one sends it before its first announcement.
    var awaitsAnnouncement: Bool
  }

  private(set) var data: DataIdentity
  var admission = Admission()
  var lineages = PeerLineages()
  private let published: OwnID
  private let configuration: ClusterConfiguration
  private let speaksVersion4: Bool

  init(_ data: DataIdentity, published: OwnID, configuration: ClusterConfiguration, maxLevel: FeatureLevel) {
    precondition(
      published.value == data.memberID && published.cluster == data.clusterID,
      "the published IDs are not those of the data directory")
    self.data = data
    self.published = published
    self.configuration = configuration
    speaksVersion4 = maxLevel > .v1
  }

  /// `applied` is the applied membership, with the index of its entry.
  func membershipState(under applied: (membership: Membership, index: LogIndex)) -> Hello.MembershipState {
    if data.hasInitialID, !data.isAdmitted { return .bootstrapping }
    if applied.membership.isVoter(data.memberID) { return .member(since: applied.index) }
    return data.isFounder ? .member(since: 0) : .joining
  }

  // MARK: Changing the IDs

  /// A blank directory never returns to the configured cluster ID, where members that a recovery left behind are.
  /// As in etcd, the token does not matter to a member that joins an existing cluster.
  func mayJoin(cluster id: UInt64, as member: MemberConfiguration) -> Bool {
    id != configuration.clusterID
      && (ClusterID.haveSameName(id, configuration.clusterID)
        || (configuration.isOnlyInitial && member.initialClusterState == .existing))
  }

  /// The change is durable on return. `term` is Raft's current one.
  mutating func change(to change: IDChange, term: Term) throws {
    precondition(term == 0, "cannot change the IDs of a data directory that may have voted")
    switch change {
    case .ownID: try data.takeOwnID()
    case .recoveredCluster(let id): try data.join(cluster: id)
    case .slot(let slot, let cluster, let claims, let addedName):
      try data.move(to: slot, cluster: cluster, claims: claims, addedName: addedName)
    }
    published.cluster = data.clusterID
    published.value = data.memberID
    admission = Admission()
    lineages = PeerLineages()
  }

  // MARK: Admission

  /// Admits a directory that needs nobody's consent, or a founder that has it. Returns the verdict on a founder.
  mutating func admitIfAllowed(contacts: [Contact], lineage: Lineage?) throws -> Admission.Verdict? {
    precondition(!data.isAdmitted, "the data directory is admitted already")
    guard data.isFounder else {
      if !data.hasInitialID { try data.admit(initialVoters: []) }
      return nil
    }
    let founders = configuration.initialVoters
    let contacts = contacts.filter { founders.contains($0.slot.initialID) }
    let isNewMajority =
      !lineages.hasHistory && lineage?.isNewMajority(with: contacts.map { lineages[$0.id] }) == true
    let verdict = admission.decide(
      vouching: contacts.filter(vouches).map(\.slot), founders: founders.count, isNewMajority: isNewMajority)
    if case .waits = verdict { return verdict }
    try data.admit(initialVoters: founders)
    return verdict
  }

  /// Admits the directory to which the member table has given an added member's ID.
  mutating func admitByTable() throws {
    try data.admit(initialVoters: [])
  }

  /// Whether the peer has recorded this directory, as a member of the same initial cluster.
  private func vouches(_ contact: Contact) -> Bool {
    guard mayStartIncomplete else { return true }
    return !contact.awaitsAnnouncement
      && lineages[contact.id]?.contradicts(initialVoters: configuration.initialVoters) != true
  }

  // MARK: Peers' directories

  /// Durably records a peer's directory. Returns false if another one is known under its ID.
  mutating func meet(_ peer: MemberID, incarnation: UInt64, overrules: Bool) throws -> Bool {
    try data.meet(peer, incarnation: incarnation, overrules: overrules) == .known
  }

  mutating func forget(_ initialID: MemberID, incarnation: UInt64) throws {
    try data.forget(initialID, incarnation: incarnation)
  }

  /// Whether the peer has another history of a cluster that was started twice. All that it sends is then ignored.
  func conflicts(with peer: MemberID) -> Bool { lineages.conflicting.contains(peer) }

  // MARK: Lineage

  /// Whether the cluster was recovered or runs under etcd's flags. Release 0.1.0 can do neither.
  var mayStartIncomplete: Bool { speaksVersion4 && (configuration.isOnlyInitial || hasOtherClusterID) }

  private var hasOtherClusterID: Bool { data.clusterID != configuration.clusterID }

  func lineage(under table: MemberTable, hasEntries: Bool) -> Lineage {
    var met = data.knownPeers
    if data.isFounder { met[data.memberID] = data.incarnation }
    return Lineage(
      founders: data.initialVoters ?? (data.isFounder ? configuration.initialVoters : []),
      hasEntries: hasEntries,
      table: table, met: met, isRestored: hasOtherClusterID)
  }
}
