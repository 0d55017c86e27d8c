internal import Configuration
internal import Host
internal import Keyspace
internal import Logging
internal import MemberTable
internal import PlantedBugs
internal import Raft
internal import Reconfiguration
internal import Synchronization

/// Carries out what `HandshakeRules` and `JoinStep` decide about the peers' data directories and this one.
extension ConsensusLoop {
  var membershipState: Hello.MembershipState {
    if identity.hasInitialID, !identity.isAdmitted { return .bootstrapping }
    let applied = parts.applier.appliedMembership.withLock { $0 }
    if applied.membership.isVoter(myself) { return .member(since: applied.index) }
    return identity.isFounder ? .member(since: 0) : .joining
  }

  /// Term 0 proves that this directory has never voted, nor heard from a leader.
  var isBlank: Bool { !membershipState.isMember && (core?.raft.status ?? status).term == 0 }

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
        let isKnown = try identity.meet(peer, incarnation: incarnation, overrules: overrules) == .known
        return isKnown || Planted.has(.trustsNewDirectory)
          ? nil : refuseDirectory(of: peer, state, incarnation)
      case .acceptSuccessor(let slot):
        try identity.forget(slot.initialID, incarnation: incarnation)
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
        try identity.join(cluster: clusterID)
        logJoined(through: name(of: peer))
        restartHandshakes()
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
    if state != .bootstrapping, admission.noteRefusal(of: peer, incarnation: incarnation) {
      logger.error(
        "rejected peer: its data directory is not the one recorded for it",
        metadata: ["peer": "\(name(of: peer))"])
    }
    return .refusedIncarnation
  }

  private func refuseStranger(_ peer: MemberID) -> Welcome {
    if admission.noteStranger(peer) {
      logger.error(
        """
        ignoring a member in cluster.conf that is not part of the initial cluster. Members cannot be \
        renamed or added by editing the file: restore the original names on all machines, or use \
        `tern member add`
        """,
        metadata: ["member": "\(name(of: peer))"])
    }
    return .refused(
      reason: "the initial cluster has no member with this name. Restore the member's original name")
  }

  // MARK: This directory

  /// Starts the core once this member may vote. Until then it neither acknowledges nor votes.
  func startVotingIfAdmitted() {
    guard core == nil, !hasStopped else { return }
    if !identity.isAdmitted {
      // Only the log can admit a directory under the ID of an added member.
      guard identity.isFounder || !identity.hasInitialID else { return }
      guard !identity.isFounder || mayVoteAsFounder() else { return }
      do { try identity.admit(initialVoters: parts.configuration.initialVoters) } catch {
        return parts.onFatal(error)
      }
    }
    startCore()
  }

  private func mayVoteAsFounder() -> Bool {
    let founders = parts.configuration.initialVoters
    let links = peers.links.filter { founders.contains($0.slot.initialID) }
    let isNewMajority =
      !lineages.hasHistory
      && lineage?.isNewMajority(with: links.compactMap(\.peer).map { lineages[$0] }) == true
    let vouching = links.filter(vouches).map(\.slot)
    switch admission.decide(vouching: vouching, founders: founders.count, isNewMajority: isNewMajority) {
    case .admitted: return true
    case .bootstraps:
      let absent = links.filter { $0.peer == nil }.map { name(of: $0.slot.initialID) }
      logger.notice(
        "bootstrapping a new cluster with a majority of its members",
        metadata: ["absent": "\(absent.joined(separator: " "))"])
      return true
    case .waits(let count, let needed, let isNews):
      guard isNews else { return false }
      logger.info(
        "first start: waiting for peers to record this member's identity before voting",
        metadata: ["known by": "\(count)", "needed": "\(needed)"])
      return false
    }
  }

  /// Whether the peer has recorded this directory, as a member of the same initial cluster.
  private func vouches(_ link: PeerLink) -> Bool {
    guard let peer = link.peer else { return false }
    guard mayStartIncomplete, link.speaksVersion4 else { return true }
    // If the peer sends a lineage, that precedes its announcement.
    return peers.announcements[peer] != nil
      && lineages[peer]?.contradicts(initialVoters: parts.configuration.initialVoters) != true
  }

  /// To be called once a second.
  func tickAdmission() {
    guard parts.configuration.isOnlyInitial, identity.isFounder, !identity.isAdmitted else { return }
    admission.passSecond()
    // With a wrong list it would count quorums wrongly. Under an ID of its own, it learns the voters from the leader.
    if let peer = lineages.contradicting(initialVoters: parts.configuration.initialVoters) {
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
    guard !copy.table.isEmpty, isOwnCluster || mayJoin(cluster: copy.clusterID) else { return reason }
    let table =
      isOwnCluster && view.index > copy.index && !view.known.table.isEmpty ? view.known.table : copy.table
    let step = JoinStep(
      table: table, own: parts.member, id: isOwnCluster ? myself : nil, incarnation: identity.incarnation,
      isAdmitted: identity.isAdmitted)
    do {
      switch step {
      case .notListed:
        return """
          the cluster has no member with the name \(parts.member.name) or the peer URL \(parts.member.peerURL). \
          Add it with `tern member add`, or restore the member's original name
          """
      case .wait: break
      case .admit: try identity.admit(initialVoters: [])
      case .takeOwnID: takeOwnID(refusedBy: peer)
      case .move(let record, let claims):
        let slot = MemberSlot(initialID: MemberID(record.id))
        let isConfigured = record.isInitial && slot == parts.configuration.slot(of: parts.member)
        try identity.move(
          to: slot, cluster: copy.clusterID, claims: claims, addedName: isConfigured ? nil : parts.member.name
        )
        logJoined(through: peer)
        restartHandshakes()
      }
    } catch {
      parts.onFatal(error)
    }
    view.learn(copy)
    viewChanged()
    startVotingIfAdmitted()
    return nil
  }

  /// A blank directory never returns to the configured cluster ID, where members that a recovery left behind are.
  /// As in etcd, the token does not matter to a member that joins an existing cluster.
  private func mayJoin(cluster id: UInt64) -> Bool {
    let configuration = parts.configuration
    return id != configuration.clusterID
      && (ClusterID.haveSameName(id, configuration.clusterID)
        || (configuration.isOnlyInitial && parts.member.initialClusterState == .existing))
  }

  private func logJoined(through peer: String) {
    let wasRecovered =
      identity.clusterID != parts.ownID.cluster
      && ClusterID.haveSameName(identity.clusterID, parts.ownID.cluster)
    logger.notice(
      wasRecovered
        ? "the cluster was recovered under a new ID; joining it with this empty data directory"
        : "joining the cluster with this empty data directory",
      metadata: [
        "peer": "\(peer)", "cluster": "\(String(identity.clusterID, radix: 16))", "id": "\(myself)",
      ])
  }

  /// Switches to a new member ID, because a peer knows an earlier directory that may have voted under this
  /// one.
  func takeOwnID(refusedBy peer: String) {
    precondition(core == nil, "cannot change the member ID after Raft has started")
    do {
      try identity.takeOwnID()
    } catch {
      return parts.onFatal(error)
    }
    logger.notice(
      "this data directory is new, but a peer has recorded an earlier one; rejoining with a new member ID",
      metadata: MemberEvent.memberIDChanged.metadata(["peer": "\(peer)", "id": "\(myself)"]))
    restartHandshakes()
  }

  /// Forgets what was known under the previous member ID.
  private func restartHandshakes() {
    core = nil
    parts.ownID.cluster = identity.clusterID
    parts.ownID.value = myself
    parts.applier.appliedMembership.withLock { $0 = (.none, 0) }
    restored.snapshot.membership = .none
    admission = Admission()
    lineages = PeerLineages()
    view.moved(identity)
    peers.guests = []
    peers.dropConnections()
    updateLinks()
    startVotingIfAdmitted()
  }
}
