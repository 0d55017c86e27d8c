internal import Keyspace
internal import MemberTable
internal import PlantedBugs
internal import Raft
internal import Reconfiguration

/// Decides which data directories this member talks to. It only reads its inputs; the consensus loop carries out
/// the verdict.
struct HandshakeRules {
  enum Verdict: Equatable {
    /// Accept the peer if `DataIdentity` has recorded no other directory under its ID.
    case meet(MemberSlot)
    /// Accept the peer, which has an ID of its own.
    case acceptSuccessor(MemberSlot)
    case accept
    /// Open a link to the peer, which a newer member table lists, and accept it.
    case acceptGuest(Announcement)
    /// Propose to give the added member's ID to the peer, and show it the table meanwhile.
    case claim
    /// Move this blank directory to the peer's recovered cluster.
    case joinCluster
    /// The configuration names the peer, but the cluster was not bootstrapped with it.
    case stranger
    case refuse(Welcome)
  }

  var identity: DataIdentity
  var ownState: Hello.MembershipState
  /// Whether this directory has never voted or heard from a leader.
  var isBlank: Bool
  var speaksVersion4: Bool
  /// The cluster ID that follows from the configuration.
  var configuredClusterID: UInt64
  /// Whether an initial member may first start after the others have bootstrapped the cluster.
  var admitsLateFounders: Bool
  var view: MemberView
  var guests: [Announcement]
  /// The applied membership, which is at least as new as `appliedIndex`.
  var membership: Membership
  var appliedIndex: LogIndex

  private var table: MemberTable { view.known.table }

  func verdict(on hello: Hello) -> Verdict {
    let latest = speaksVersion4 ? Hello.latestVersion : Hello.version
    guard (Hello.version...latest).contains(hello.version) else {
      return refusal("unsupported peer protocol version \(hello.version); this member uses version \(latest)")
    }
    let isVersion4 = speaksVersion4 && hello.offersVersion4
    // A member whose identity file is corrupt knows only the configured ID.
    guard
      hello.clusterID == identity.clusterID
        || (hello.purpose == .inquiry && hello.clusterID == configuredClusterID)
    else { return verdict(onOtherCluster: hello, isVersion4: isVersion4) }
    if hello.purpose == .consensus, !isVersion4, isAboveLevel(ofVersion3: hello.membershipState) {
      return refusal(
        """
        this cluster uses feature level 2, which this release of Tern does not understand. Run the same \
        release as the other members, or first downgrade the cluster with `etcdctl downgrade enable`
        """)
    }
    // A snapshot is addressed to one directory. A consensus connection is addressed to whichever holds the
    // slot.
    let isForMe = hello.purpose == .snapshot ? hello.to == identity.memberID : identity.slot.holds(hello.to)
    if isForMe, hello.purpose == .inquiry { return .accept }
    guard isForMe, let slot = slot(of: hello.from) else {
      if isForMe, let guest = hello.introduction, isNewer(guest, hello) { return .acceptGuest(guest) }
      let reason = """
        member \(hello.from) is not in this member's \(table.isEmpty ? "cluster.conf" : "member list"), or \
        dialed this address expecting a different member
        """
      return isVersion4 ? .refuse(.redirected(reason: reason, view.known)) : refusal(reason)
    }
    if isVersion4, isRedirected(hello.from, hello.membershipState, incarnation: hello.incarnation) {
      let record = table.member(holding: hello.from.rawValue)
      if let record, record.id == hello.from.rawValue, !record.isInitial, record.incarnation == nil {
        return .claim
      }
      return .refuse(.redirected(reason: "the cluster already exists", view.known))
    }
    return verdict(on: hello.from, hello.membershipState, incarnation: hello.incarnation, in: slot)
  }

  /// Judges the peer that has accepted this member's own handshake.
  func verdict(
    onWelcomeFrom peer: MemberID, _ state: Hello.MembershipState, incarnation: UInt64, in slot: MemberSlot,
    isVersion4: Bool
  ) -> Verdict {
    guard slot.holds(peer), !isRedirected(peer, state, incarnation: incarnation),
      isVersion4 || !isAboveLevel(ofVersion3: state)
    else {
      return refusal("the peer cannot take part yet")
    }
    return verdict(on: peer, state, incarnation: incarnation, in: slot)
  }

  private func verdict(
    on peer: MemberID, _ state: Hello.MembershipState, incarnation: UInt64, in slot: MemberSlot
  ) -> Verdict {
    let record = view.directory.record(holding: peer)
    if table.isEmpty, record != nil, membership != .none, !membership.all.contains(where: slot.holds) {
      return .stranger
    }
    let hasInitialID = peer == slot.initialID
    if state == .bootstrapping {
      guard identity.isFounder || ownState.isMember else {
        return refusal("the peer has not joined the cluster yet and cannot verify a new member's identity")
      }
      // Only those who bootstrapped the cluster, and remember it, can say that nobody has voted under this ID.
      guard hasInitialID, identity.isFounder, successor(of: peer, in: slot, since: 0) == nil else {
        return .refuse(.refusedIncarnation)
      }
    }
    if case .member(let since) = state, let successor = successor(of: peer, in: slot, since: since) {
      return .refuse(.refusedReplaced(by: successor))
    }
    guard hasInitialID else {
      return peer == slot.id(ofDirectory: incarnation) ? .acceptSuccessor(slot) : .refuse(.refusedIncarnation)
    }
    let isTrusted = Planted.has(.trustsNewDirectory) || Planted.has(.rejoinsUnderVotedID)
    guard record?.incarnation ?? incarnation == incarnation || isTrusted else {
      return .refuse(.refusedIncarnation)
    }
    // An added member stops bootstrapping only when its claim is committed, even if this member lacks that entry.
    return record?.isInitial == true ? .meet(slot) : .accept
  }

  /// A directory without data cannot know that its cluster was recovered under a new ID, or has another token.
  private func verdict(onOtherCluster hello: Hello, isVersion4: Bool) -> Verdict {
    let isRelated =
      ClusterID.haveSameName(hello.clusterID, identity.clusterID) && identity.slot.holds(hello.to)
      && slot(of: hello.from) != nil
    let reason =
      isRelated
      ? """
      cluster ID mismatch: the peer is in cluster \(String(identity.clusterID, radix: 16)), not \
      \(String(hello.clusterID, radix: 16)), because one of the two was restored or forced to start a new \
      cluster. A member with an empty data directory joins the recovered cluster by itself; keep a copy of \
      its data
      """ : "cluster ID mismatch: check the cluster name in cluster.conf"
    if isVersion4, ownState.isMember, !hello.membershipState.isMember, !table.isEmpty {
      return .refuse(.redirected(reason: reason, view.known))
    }
    guard isRelated else { return refusal(reason) }
    // It must not bootstrap an empty cluster with other new directories.
    if hello.membershipState == .bootstrapping, ownState.isMember { return .refuse(.refusedIncarnation) }
    let joins = hello.membershipState.isMember && hello.clusterID != configuredClusterID && isBlank
    return joins ? .joinCluster : refusal(reason)
  }

  private func slot(of peer: MemberID) -> MemberSlot? {
    guard !identity.slot.holds(peer) else { return nil }
    let id =
      view.directory.record(holding: peer).map { MemberID($0.id) }
      ?? guests.first { $0.slot.sharesSlot(with: peer) }?.slot
    return id.map(MemberSlot.init)
  }

  /// Whether the peer may have been added by entries that this member has not applied yet.
  private func isNewer(_ guest: Announcement, _ hello: Hello) -> Bool {
    guest.tableIndex > view.index && guest.slot.sharesSlot(with: hello.from)
      && !identity.slot.holds(hello.from) && hello.membershipState != .bootstrapping
      && !table.wasRemoved(hello.from.rawValue) && guests.count < MemberTable.maxMembers
  }

  /// Once there is a member table, it decides who may use an initial ID, and peers vouch only for late founders.
  private func isRedirected(_ peer: MemberID, _ state: Hello.MembershipState, incarnation: UInt64) -> Bool {
    state == .bootstrapping && !table.isEmpty && !isLateFounder(peer, incarnation: incarnation)
      && !Planted.has(.trustsNewDirectory)
  }

  /// Whether the members are still the initial ones, and no other directory is known under the peer's ID.
  private func isLateFounder(_ peer: MemberID, incarnation: UInt64) -> Bool {
    guard admitsLateFounders, identity.isFounder, table.isInitial, membership.isVoter(peer),
      let record = table.member(holding: peer.rawValue)
    else { return false }
    return [record.incarnation, identity.knownPeers[peer]].allSatisfy { $0 == nil || $0 == incarnation }
  }

  /// A member of the previous release that is ahead of this one proves a downgrade that this one has missed.
  private func isAboveLevel(ofVersion3 state: Hello.MembershipState) -> Bool {
    if case .member(let since) = state, since > view.index { return false }
    return speaksVersion4 && view.level > .v1
  }

  /// Returns the voter that has replaced `member`, which was a voter at index `since`, if it is known here.
  private func successor(of member: MemberID, in slot: MemberSlot, since: LogIndex) -> MemberID? {
    guard appliedIndex >= since, !membership.contains(member) else { return nil }
    return membership.voters.first(where: slot.holds)
  }

  private func refusal(_ reason: String) -> Verdict { .refuse(.refused(reason: reason)) }
}
