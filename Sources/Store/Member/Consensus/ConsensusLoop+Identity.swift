internal import Host
internal import Keyspace
internal import Logging
internal import MemberTable
internal import PlantedBugs
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration
internal import Synchronization

/// Carries out what `IdentityState`, `HandshakeRules` and `JoinStep` decide about the peers' data directories and this
/// one.
extension ConsensusLoop {
  var identity: DataIdentity { identityState.data }

  var membershipState: Hello.MembershipState {
    identityState.membershipState(under: parts.applier.appliedMembership.withLock { $0 })
  }

  /// Term 0 proves that this directory has never voted, nor heard from a leader.
  var isBlank: Bool { !membershipState.isMember && currentTerm == 0 }

  private var currentTerm: Term { (core?.status ?? status).term }

  var handshakeRules: HandshakeRules {
    HandshakeRules(
      identity: identity, ownState: membershipState, isBlank: isBlank, speaksVersion4: speaksVersion4,
      configuredClusterID: parts.configuration.clusterID,
      admitsLateFounders: parts.configuration.isOnlyInitial, view: view, guests: peers.guests,
      membership: appliedMembership, appliedIndex: appliedIndex)
  }

  /// Returns the refusal, or nil if the peer is accepted. In that case its incarnation is durably recorded,
  /// if the verdict asks for that.
  func perform(
    _ verdict: HandshakeRules.Verdict, on peer: MemberID, _ state: Hello.MembershipState, incarnation: UInt64,
    clusterID: UInt64
  ) -> Welcome? {
    do {
      switch verdict {
      case .accept: return nil
      case .meet:
        // What a directory recorded before it became a member cannot count against a peer that is one.
        let overrules = state.isMember && !membershipState.isMember
        let isKnown = try identityState.meet(peer, incarnation: incarnation, overrules: overrules)
        return isKnown || Planted.has(.trustsNewDirectory)
          ? nil : refuseDirectory(of: peer, state, incarnation)
      case .acceptSuccessor(let slot):
        try identityState.forget(slot.initialID, incarnation: incarnation)
        return nil
      case .acceptGuest(let guest):
        peers.guests.append(guest)
        updateLinks()
        return nil
      case .claim:
        proposeHousekeeping(.members(.claim(id: peer.rawValue, incarnation: incarnation)))
        endTurn()
        return .redirected(reason: "the member's ID has not been assigned yet", view.known)
      case .joinCluster:
        try join(.recoveredCluster(clusterID), through: name(of: peer))
        return .refused(reason: "the peer is joining this cluster")
      case .stranger: return refuseStranger(peer)
      case .refuse(.refusedIncarnation):
        // A directory of a recovered cluster's member learns the cluster's ID from this call.
        if clusterID != identity.clusterID { peers.link(toSlotOf: peer)?.dial() }
        return refuseDirectory(of: peer, state, incarnation)
      case .refuse(let refusal): return refusal
      }
    } catch let error as FileError where error.isOutOfSpace {
      return .refused(reason: "the peer's disk is full: \(error)")
    } catch {
      parts.onFatal(error)
      return .refused(reason: "the peer is shutting down after a fatal error")
    }
  }

  private func refuseDirectory(of peer: MemberID, _ state: Hello.MembershipState, _ incarnation: UInt64)
    -> Welcome
  {
    if state != .bootstrapping, identityState.admission.noteRefusal(of: peer, incarnation: incarnation) {
      logger.error(
        "rejected peer: its data directory is not the one recorded for it",
        metadata: ["peer": "\(name(of: peer))"])
    }
    return .refusedIncarnation
  }

  private func refuseStranger(_ peer: MemberID) -> Welcome {
    if identityState.admission.noteStranger(peer) {
      logger.error(
        """
        ignoring a member in cluster.conf that is not part of the initial cluster. Members cannot be \
        renamed or added by editing the file: restore the original names on all machines, or use \
        `tern member add`
        """,
        metadata: ["member": "\(name(of: peer))"])
    }
    return .refused(reason: Self.strangerRefusal)
  }

  /// Peers of all releases refuse a stranger with these words, by which it learns that it is not a member.
  static let strangerRefusal =
    "the initial cluster has no member with this name. Restore the member's original name"

  // MARK: This directory

  /// Starts the core once this member may vote. Until then it neither acknowledges nor votes.
  func startVotingIfAdmitted() {
    guard core == nil, !hasStopped else { return }
    if !identity.isAdmitted {
      // Four empty members of five can admit each other. The fifth may have the data, so it gets to respond first.
      guard !identity.isFounder || peers.links.allSatisfy(\.wasTried) else { return }
      let contacts = peers.links.compactMap { link in
        link.peer.map {
          IdentityState.Contact(
            id: $0, slot: link.slot, awaitsAnnouncement: link.speaksVersion4 && peers.announcements[$0] == nil
          )
        }
      }
      do {
        log(try identityState.admitIfAllowed(contacts: contacts, lineage: lineage))
      } catch {
        return parts.onFatal(error)
      }
    }
    if identity.isAdmitted { startCore() }
  }

  private func log(_ verdict: Admission.Verdict?) {
    switch verdict {
    case .bootstraps:
      logger.notice(
        "bootstrapping a new cluster with a majority of its members",
        metadata: ["absent": "\(absentFounders)"])
    case .waits(let count, let needed, isNews: true):
      logger.info(
        "first start: waiting for peers to record this member's identity before voting",
        metadata: ["known by": "\(count)", "needed": "\(needed)", "absent": "\(absentFounders)"])
    case .waits, .admitted, nil: break
    }
  }

  private var absentFounders: String {
    peers.links.filter { $0.peer == nil }.map(\.slot.initialID)
      .filter(parts.configuration.initialVoters.contains).map(name(of:)).joined(separator: " ")
  }

  /// To be called once a second.
  func tickAdmission() {
    guard identity.isFounder, !identity.isAdmitted else { return }
    guard parts.configuration.isOnlyInitial else { return startVotingIfAdmitted() }
    identityState.admission.passSecond()
    // With a wrong list it would count quorums wrongly. Under an ID of its own, it learns the voters from the leader.
    if let peer = identityState.lineages.contradicting(initialVoters: parts.configuration.initialVoters) {
      return takeOwnID(refusedBy: name(of: peer))
    }
    startVotingIfAdmitted()
  }

  /// Acts on the member table that a peer sent with a refusal. Returns the reason to log, if it was of no help.
  func follow(_ copy: TableCopy, from peer: String, reason: String) -> String? {
    let isOwnCluster = copy.clusterID == identity.clusterID
    guard isBlank else {
      let table = copy.table
      let knowsMe =
        table.wasRemoved(myself.rawValue) || (table.members + table.leaving).contains { $0.holds(myself) }
      guard isOwnCluster, knowsMe, copy.index > view.index, !isOfOtherHistory(table) else { return reason }
      view.learn(copy)
      viewChanged()
      return nil
    }
    guard !copy.table.isEmpty,
      isOwnCluster || identityState.mayJoin(cluster: copy.clusterID, as: parts.member)
    else { return reason }
    let table =
      isOwnCluster && view.index > copy.index && !view.known.table.isEmpty ? view.known.table : copy.table
    let step = JoinStep(
      table: table, own: parts.member, id: isOwnCluster ? myself : nil, incarnation: identity.incarnation,
      isAdmitted: identity.isAdmitted)
    readiness.isUnlisted = step == .notListed
    do {
      switch step {
      case .notListed:
        return """
          the cluster has no member with the name \(parts.member.name) or the peer URL \(parts.member.peerURL). \
          Add it with `tern member add`, or restore the member's original name
          """
      case .wait: break
      case .admit: try identityState.admitByTable()
      case .takeOwnID: takeOwnID(refusedBy: peer)
      case .move(let record, let claims):
        let slot = MemberSlot(initialID: MemberID(record.id))
        let isConfigured = record.isInitial && slot == parts.configuration.slot(of: parts.member)
        let name = isConfigured ? nil : parts.member.name
        try join(.slot(slot, cluster: copy.clusterID, claims: claims, addedName: name), through: peer)
      }
    } catch {
      parts.onFatal(error)
    }
    view.learn(copy)
    viewChanged()
    startVotingIfAdmitted()
    return nil
  }

  private func join(_ change: IdentityState.IDChange, through peer: String) throws {
    let before = identity.clusterID
    try identityState.change(to: change, term: currentTerm)
    let wasRecovered = identity.clusterID != before && ClusterID.haveSameName(identity.clusterID, before)
    logger.notice(
      wasRecovered
        ? "the cluster was recovered under a new ID; joining it with this empty data directory"
        : "joining the cluster with this empty data directory",
      metadata: [
        "peer": "\(peer)", "cluster": "\(String(identity.clusterID, radix: 16))", "id": "\(myself)",
      ])
    restartHandshakes()
  }

  /// Switches to a new member ID, because a peer knows an earlier directory that may have voted under this
  /// one, or cannot rule that out after a change of members.
  func takeOwnID(refusedBy peer: String) {
    precondition(core == nil, "cannot change the member ID after Raft has started")
    do {
      try identityState.change(to: .ownID, term: currentTerm)
    } catch {
      return parts.onFatal(error)
    }
    logger.notice(
      "this data directory is new, and an earlier one may have voted; rejoining with a new member ID",
      metadata: MemberEvent.memberIDChanged.metadata(["peer": "\(peer)", "id": "\(myself)"]))
    restartHandshakes()
  }

  /// Forgets what was known under the previous member ID.
  private func restartHandshakes() {
    core = nil
    parts.applier.appliedMembership.withLock { $0 = (.none, 0) }
    restored.snapshot.membership = .none
    view.moved(identity)
    peers.guests = []
    peers.dropConnections()
    updateLinks()
    startVotingIfAdmitted()
  }
}
