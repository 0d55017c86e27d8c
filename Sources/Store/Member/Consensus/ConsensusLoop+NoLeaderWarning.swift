internal import Keyspace
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import Sockets
internal import StoreConfiguration

struct WarningState {
  var timer: Scheduled<Void>?
  /// When the leader was lost, and when that was last logged.
  var leaderless: (since: NIODeadline, told: NIODeadline?)?
  /// The slots that more than one process claimed at the last check.
  var contestedSlots: Set<MemberSlot> = []
}

/// A member without a leader can only wait, so it tells the operator what it waits for and what to do.
extension ConsensusLoop {
  private static let interval = TimeAmount.seconds(10)
  private static let reminder = TimeAmount.seconds(60)
  private static let recently = TimeAmount.milliseconds(2500)

  func warnIfNoLeader() {
    guard !hasStopped else { return }
    warnings.timer = eventLoop.scheduleTask(in: Self.interval) { self.warnIfNoLeader() }
    warnOfContestedSlots()
    guard status.leader == nil else {
      warnings.leaderless = nil
      return
    }
    let now = eventLoop.now
    guard let (since, told) = warnings.leaderless else {
      warnings.leaderless = (now, nil)
      return
    }
    guard told.map({ now - $0 >= Self.reminder }) ?? true else { return }
    warnings.leaderless = (since, now)
    warnIfNoLeader(seconds: (now - since).nanoseconds / 1_000_000_000)
  }

  private func warnIfNoLeader(seconds: Int64) {
    var silent: [String] = []
    var holders: [String] = []
    var others: [String] = []
    let voters = view.directory.records.filter { !$0.isLearner }
    for member in voters {
      let (name, link) = (name(of: MemberID(member.id)), peers.link(toSlotOf: MemberID(member.id)))
      if member.holds(myself) {
        if membershipState.isMember { holders.append(name) } else { others.append(name) }
      } else if link?.peer == nil {
        silent.append(name)
      } else if link?.peerState?.isMember == true {
        holders.append(name)
      } else if link?.peerState == .joining, link?.peer.map(appliedMembership.isVoter) == true {
        // It has been promoted since the handshake.
        holders.append(name)
      } else if let link, link.peerState == .bootstrapping, !isBootstrapping(link) {
        holders.append(name)
      } else {
        others.append(name)
      }
    }
    let needed = voters.count / 2 + 1
    var metadata: Logger.Metadata = [
      "with data": "\(list(holders))", "without": "\(list(others))", "not connected": "\(list(silent))",
      "needed": "\(needed)", "seconds": "\(seconds)",
    ]
    let causes = peers.links.compactMap(causeOfSilence)
    if !causes.isEmpty { metadata["causes"] = "\(causes.joined(separator: "; "))" }
    if !oneWayPeers.isEmpty { metadata["cannot connect here"] = "\(list(oneWayPeers))" }
    logger.error(advice(canBeEnough: holders.count + silent.count >= needed), metadata: metadata)
  }

  /// A link keeps the state of its handshake. A peer that has been admitted since then announces its level.
  private func isBootstrapping(_ link: PeerLink) -> Bool {
    guard let peer = link.peer, link.peerState == .bootstrapping else { return false }
    return peers.announcements[peer]?.level ?? .v1 == .v1
  }

  /// The peers that accept this member's connection but have opened none to it, as when a firewall protects it.
  private var oneWayPeers: [String] {
    peers.links.compactMap(\.peer).filter { peers.listener?.connection(from: $0) == nil }.map(name(of:))
  }

  private func causeOfSilence(of link: PeerLink) -> String? {
    guard link.peer == nil, let failure = link.dialFailure, let target = link.target else { return nil }
    let cause: String
    switch failure {
    case .refused: cause = "connection refused"
    case .noRouteToHost, .networkUnreachable: cause = "no route to the host"
    case .timedOut: cause = "no response, so the host is down or behind a firewall"
    case .unknownHost: cause = "the name does not resolve"
    case .other: return nil
    }
    return "\(name(of: link.slot.initialID)) at \(target.address): \(cause)"
  }

  /// Warns if two processes claim the same slot in two checks in a row, which is longer than a replacement
  /// takes.
  private func warnOfContestedSlots() {
    let rivals = peers.links.map(\.slot).filter { slot in
      (peers.listener?.claimants(of: slot, since: eventLoop.now - Self.recently).count ?? 0) > 1
    }
    for slot in rivals where warnings.contestedSlots.contains(slot) {
      logger.error(
        """
        two processes with different data directories claim to be this member. Stop the one that should \
        not be running
        """,
        metadata: ["member": "\(name(of: slot.initialID))"])
    }
    warnings.contestedSlots = Set(rivals)
  }

  private func list(_ names: [String]) -> String {
    names.isEmpty ? "none" : names.joined(separator: " ")
  }

  private func advice(canBeEnough: Bool) -> Logger.Message {
    if identityState.lineages.conflicting.contains(where: { link(to: $0) != nil }) { return Self.splitAdvice }
    if !oneWayPeers.isEmpty {
      return """
        waiting for peers that are running but cannot connect to this member. Check that no firewall blocks \
        its peer port, and that they have its right address. Their logs name the cause
        """
    }
    if isBlank, !identity.isFounder, peers.links.allSatisfy({ $0.peer == nil }) {
      return """
        waiting to join the cluster. Check that its members are running and can be reached, and that this \
        member has been added with `tern member add`
        """
    }
    if identity.isFounder, !identity.isAdmitted, parts.configuration.isOnlyInitial {
      return """
        this new member cannot vote yet. A new cluster needs a majority of its members, all with the same \
        --initial-cluster. A cluster that has run needs a majority without this member. Start the members that \
        are not connected, or open the way to their peer ports
        """
    }
    if identity.isFounder, !identity.isAdmitted, peers.links.contains(where: { $0.loggedRefusal != nil }) {
      return """
        cluster bootstrap is waiting for all members, and some reject this one; the reasons are logged above. \
        All need the same cluster.conf. If the cluster has never served, and a member has lost its directory \
        in the meantime, stop all members, empty all data directories, and start them again
        """
    }
    if identity.isFounder, !identity.isAdmitted {
      return """
        cluster bootstrap is waiting for all members. Start the members that are not connected, with \
        empty data directories, or with their existing ones if the cluster was bootstrapped before. If they \
        are running, open the way to their peer ports
        """
    }
    if !hasEntries, peers.links.contains(where: isBootstrapping) {
      return """
        cluster bootstrap is waiting for the members without data, which have not reached all the others \
        yet. Their logs say whom they wait for
        """
    }
    if canBeEnough {
      return """
        no leader: an election needs a majority of members that have the cluster's data and can reach \
        each other. Start the members that are not connected
        """
    }
    return """
      no leader, and none can be elected: a majority of members do not have the cluster's data. Stop \
      them and put their data directories back; quarantined data is in damaged-TIME inside each data \
      directory. If the data is permanently lost, keep a copy of what remains. Then restart a surviving \
      member with --force-new-cluster, or restore a snapshot with `tern snapshot restore`. On a master of \
      `tern init`, `tern recover` does both
      """
  }
}
