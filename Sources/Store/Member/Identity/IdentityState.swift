internal import Keyspace
internal import Logging
internal import MemberTable
internal import PlantedBugs
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// What a peer says about its data directory in a handshake.
struct PeerDirectory {
  var id: MemberID
  var state: Hello.MembershipState
  var incarnation: UInt64
  var clusterID: UInt64
}

/// Who a running member is, and whether it may vote: its `DataIdentity`, with what its peers have said about it.
///
/// A directory goes through three states. While it is *blank*, it has never been in a term, and may change its member
/// ID or its cluster any number of times. Once it is *admitted*, Raft may start. From its first term on, its IDs are
/// *final*, because a vote or an acknowledgement may depend on them. For example, an emptied founder starts under its
/// initial ID, is refused by a peer that knew its predecessor, takes an ID of its own, and is then admitted at once.
///
/// Invariants: the IDs change only in term 0. What peers have said under an earlier ID is forgotten with it. A founder
/// is admitted only by its peers, and an added member only by the log.
struct IdentityState {
  enum IDChange {
    /// A peer knows an earlier directory that may have voted under the initial ID, or cannot rule that out.
    case ownID
    case recoveredCluster(UInt64)
    /// The member table has another slot for this member. See `JoinStep`.
    case slot(MemberSlot, cluster: UInt64, claims: Bool, addedName: String?)
  }

  /// Peers of all releases refuse a stranger with these words, by which it learns that it is not a member.
  static let strangerRefusal =
    "the initial cluster has no member with this name. Restore the member's original name"

  private(set) var data: DataIdentity
  var admission = Admission()
  var lineages = PeerLineages()
  private let configuration: ClusterConfiguration
  private let speaksVersion4: Bool

  init(_ data: DataIdentity, configuration: ClusterConfiguration, maxLevel: FeatureLevel) {
    self.data = data
    self.configuration = configuration
    speaksVersion4 = maxLevel > .v1
  }

  func membershipState(_ seen: MembershipObservation) -> Hello.MembershipState {
    if data.hasInitialID, !data.isAdmitted { return .bootstrapping }
    if seen.appliedMembership.isVoter(data.memberID) { return .member(since: seen.membershipIndex) }
    return data.isFounder ? .member(since: 0) : .joining
  }

  // MARK: Changing the IDs

  /// Returns what a blank directory does about a peer's member table, or nil if that is of no help.
  func joinStep(after copy: TableCopy, _ view: MemberView, as member: MemberConfiguration) -> JoinStep? {
    let isOwnCluster = copy.clusterID == data.clusterID
    guard !copy.table.isEmpty, isOwnCluster || mayJoin(cluster: copy.clusterID, as: member) else {
      return nil
    }
    let isOlder = isOwnCluster && view.index > copy.index && !view.known.table.isEmpty
    return JoinStep(
      table: isOlder ? view.known.table : copy.table, own: member, id: isOwnCluster ? data.memberID : nil,
      incarnation: data.incarnation, isAdmitted: data.isAdmitted)
  }

  /// Returns whether a directory that is not blank should learn from a peer's member table.
  func trusts(_ copy: TableCopy, _ view: MemberView, hasEntries: Bool) -> Bool {
    let (table, myself) = (copy.table, data.memberID)
    let knowsMe =
      table.wasRemoved(myself.rawValue) || (table.members + table.leaving).contains { $0.holds(myself) }
    return copy.clusterID == data.clusterID && knowsMe && copy.index > view.index
      && lineage(view, hasEntries: hasEntries)?.conflicts(with: lineage(under: table, hasEntries: hasEntries))
        != true
  }

  /// A blank directory never returns to the configured cluster ID, where members that a recovery left behind are.
  /// As in etcd, the token does not matter to a member that joins an existing cluster.
  func mayJoin(cluster id: UInt64, as member: MemberConfiguration) -> Bool {
    id != configuration.clusterID
      && (ClusterID.haveSameName(id, configuration.clusterID)
        || (configuration.isOnlyInitial && member.initialClusterState == .existing))
  }

  func move(to record: MemberRecord, in cluster: UInt64, claims: Bool, as member: MemberConfiguration)
    -> IDChange
  {
    let slot = MemberSlot(initialID: MemberID(record.id))
    let isConfigured = record.isInitial && slot == configuration.slot(of: member)
    return .slot(slot, cluster: cluster, claims: claims, addedName: isConfigured ? nil : member.name)
  }

  /// `term` is Raft's current one, and `peer` names the member that has caused the change.
  mutating func change(to change: IDChange, term: Term, through peer: String) -> LogLine {
    precondition(term == 0, "cannot change the IDs of a data directory that may have voted")
    let before = data.clusterID
    (admission, lineages) = (Admission(), PeerLineages())
    switch change {
    case .ownID:
      data.takeOwnID()
      return .notice(
        "this data directory is new, and an earlier one may have voted; rejoining with a new member ID",
        metadata: MemberEvent.memberIDChanged.metadata(["peer": "\(peer)", "id": "\(data.memberID)"]))
    case .recoveredCluster(let id): data.join(cluster: id)
    case .slot(let slot, let cluster, let claims, let addedName):
      data.move(to: slot, cluster: cluster, claims: claims, addedName: addedName)
    }
    return .notice(
      data.clusterID != before && ClusterID.haveSameName(data.clusterID, before)
        ? "the cluster was recovered under a new ID; joining it with this empty data directory"
        : "joining the cluster with this empty data directory",
      metadata: [
        "peer": "\(peer)", "cluster": "\(String(data.clusterID, radix: 16))", "id": "\(data.memberID)",
      ])
  }

  // MARK: Admission

  /// Returns a peer whose cluster has other founders than this member's flags name. With a wrong list it would count
  /// quorums wrongly. Under an ID of its own, it learns the voters from the leader.
  mutating func passSecond() -> MemberID? {
    guard data.isFounder, !data.isAdmitted, configuration.isOnlyInitial else { return nil }
    admission.passSecond()
    return lineages.contradicting(initialVoters: configuration.initialVoters)
  }

  /// Admits a directory that needs nobody's consent, or a founder that has it. Returns what to tell the operator.
  mutating func admitIfAllowed(_ seen: MembershipObservation, _ peers: KnownPeers, _ view: MemberView)
    -> LogLine?
  {
    if !data.hasInitialID { data.admit(initialVoters: []) }
    // Four empty members of five can admit each other. The fifth may have the data, so it gets to respond first.
    guard !data.isAdmitted, data.isFounder, seen.links.allSatisfy(\.wasTried) else { return nil }
    let founders = configuration.initialVoters
    let links = seen.links.filter { founders.contains($0.slot.initialID) }
    let isNewMajority =
      !lineages.hasHistory
      && lineage(view, hasEntries: false)?.isNewMajority(with: links.compactMap(\.peer).map { lineages[$0] })
        == true
    let verdict = admission.decide(
      vouching: links.filter { vouches($0, peers) }.map(\.slot), founders: founders.count,
      isNewMajority: isNewMajority)
    let absent = links.filter { $0.peer == nil }.map { view.directory.name(of: $0.slot.initialID) }.joined(
      separator: " ")
    if case .waits(let count, let needed, let isNews) = verdict {
      guard isNews else { return nil }
      return .info(
        "first start: waiting for peers to record this member's identity before voting",
        metadata: ["known by": "\(count)", "needed": "\(needed)", "absent": "\(absent)"])
    }
    data.admit(initialVoters: founders)
    guard verdict == .bootstraps else { return nil }
    return .notice(
      "bootstrapping a new cluster with a majority of its members", metadata: ["absent": "\(absent)"])
  }

  /// Admits the directory to which the member table has given an added member's ID.
  mutating func admitByTable() { data.admit(initialVoters: []) }

  /// Whether the link's peer has recorded this directory, as a member of the same initial cluster.
  private func vouches(_ link: LinkState, _ peers: KnownPeers) -> Bool {
    guard let peer = link.peer else { return false }
    guard mayStartIncomplete else { return true }
    // A peer that has a lineage sends it before its first announcement.
    return (!link.speaksVersion4 || peers.announcements[peer] != nil)
      && lineages[peer]?.contradicts(initialVoters: configuration.initialVoters) != true
  }

  // MARK: Peers' directories

  /// Records a peer's directory. Returns false if another one is known under its ID.
  mutating func meet(_ peer: PeerDirectory, isMember: Bool) -> Bool {
    // What a directory recorded before it became a member cannot count against a peer that is one.
    data.meet(peer.id, incarnation: peer.incarnation, overrules: peer.state.isMember && !isMember) == .known
      || Planted.has(.trustsNewDirectory)
  }

  mutating func forget(_ initialID: MemberID, incarnation: UInt64) {
    data.forget(initialID, incarnation: incarnation)
  }

  /// Returns the line to log, unless the refusal is no news. A new directory just takes an ID of its own.
  mutating func noteRefusal(of peer: PeerDirectory, named name: String) -> LogLine? {
    guard peer.state != .bootstrapping, admission.noteRefusal(of: peer.id, incarnation: peer.incarnation)
    else {
      return nil
    }
    return .error(
      "rejected peer: its data directory is not the one recorded for it", metadata: ["peer": "\(name)"])
  }

  mutating func noteStranger(_ peer: MemberID, named name: String) -> LogLine? {
    guard admission.noteStranger(peer) else { return nil }
    return .error(
      """
      ignoring a member in cluster.conf that is not part of the initial cluster. Members cannot be \
      renamed or added by editing the file: restore the original names on all machines, or use \
      `tern member add`
      """,
      metadata: ["member": "\(name)"])
  }

  @inline(__always) func conflicts(with peer: MemberID) -> Bool { lineages.conflicting.contains(peer) }

  // MARK: Lineage

  /// Whether the cluster was recovered or runs under etcd's flags. Release 0.1.0 can do neither.
  var mayStartIncomplete: Bool { speaksVersion4 && (configuration.isOnlyInitial || hasOtherClusterID) }

  private var hasOtherClusterID: Bool { data.clusterID != configuration.clusterID }

  /// Returns nil in a cluster that cannot be started twice.
  func lineage(_ view: MemberView, hasEntries: Bool) -> Lineage? {
    guard mayStartIncomplete else { return nil }
    return lineage(
      under: view.system.members.isEmpty ? view.known.table : view.system.members, hasEntries: hasEntries)
  }

  func lineage(under table: MemberTable, hasEntries: Bool) -> Lineage {
    var met = data.knownPeers
    if data.isFounder { met[data.memberID] = data.incarnation }
    return Lineage(
      founders: data.initialVoters ?? (data.isFounder ? configuration.initialVoters : []),
      hasEntries: hasEntries,
      table: table, met: met, isRestored: hasOtherClusterID)
  }
}

extension MemberConfiguration {
  var notListedComplaint: String {
    """
    the cluster has no member with the name \(name) or the peer URL \(peerURL). \
    Add it with `tern member add`, or restore the member's original name
    """
  }
}
