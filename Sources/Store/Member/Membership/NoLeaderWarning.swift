internal import Keyspace
internal import Logging
internal import MemberTable
internal import Raft
internal import Reconfiguration
internal import Sockets
internal import StoreConfiguration

/// A member without a leader can only wait, so it tells the operator what it waits for and what to do.
struct NoLeaderWarning {
  struct Cluster {
    var state: IdentityState
    var isBlank: Bool
    var isOnlyInitial: Bool
    var directory: MemberDirectory
    var peers: KnownPeers
    var seen: MembershipObservation
  }

  private static let second: UInt64 = 1_000_000_000
  private static let reminder = 60 * second

  /// When the leader was lost, and when that was last logged.
  private var leaderless: (since: MonotonicTime, told: MonotonicTime?)?
  /// The slots that more than one process claimed at the last check.
  private var contested: [MemberSlot] = []

  /// To be called every ten seconds. It warns of what two checks in a row have found, which is longer than an election or
  /// a replacement takes.
  mutating func check(_ cluster: Cluster) -> [LogLine] {
    let before = exchange(&contested, with: cluster.seen.links.filter(\.isContested).map(\.slot))
    let lines: [LogLine] = contested.filter(before.contains).map {
      .error(
        """
        two processes with different data directories claim to be this member. Stop the one that should \
        not be running
        """,
        metadata: ["member": "\(cluster.directory.name(of: $0.initialID))"])
    }
    let now = cluster.seen.now
    guard cluster.seen.leader == nil, let (since, told) = leaderless else {
      leaderless = cluster.seen.leader == nil ? (now, nil) : nil
      return lines
    }
    guard told.map({ now.since($0) >= Self.reminder }) ?? true else { return lines }
    leaderless = (since, now)
    return lines + [cluster.warning(seconds: now.since(since) / Self.second)]
  }
}

extension NoLeaderWarning.Cluster {
  private var identity: DataIdentity { state.data }

  fileprivate func warning(seconds: UInt64) -> LogLine {
    var silent: [String] = []
    var holders: [String] = []
    var others: [String] = []
    let voters = directory.records.filter { !$0.isLearner }
    for member in voters {
      let (name, link) = (directory.name(of: MemberID(member.id)), seen.link(toSlotOf: MemberID(member.id)))
      if member.holds(identity.memberID) {
        if state.membershipState(seen).isMember { holders.append(name) } else { others.append(name) }
      } else if let link, link.peer != nil {
        if hasData(link) { holders.append(name) } else { others.append(name) }
      } else {
        silent.append(name)
      }
    }
    let needed = voters.count / 2 + 1
    var metadata: Logger.Metadata = [
      "with data": "\(list(holders))", "without": "\(list(others))", "not connected": "\(list(silent))",
      "needed": "\(needed)", "seconds": "\(seconds)",
    ]
    let causes = seen.links.compactMap(causeOfSilence)
    if !causes.isEmpty { metadata["causes"] = "\(causes.joined(separator: "; "))" }
    if !oneWayPeers.isEmpty { metadata["cannot connect here"] = "\(list(oneWayPeers))" }
    return .error(advice(canBeEnough: holders.count + silent.count >= needed), metadata: metadata)
  }

  /// A link keeps the state of its handshake, and the peer may have been admitted or promoted since.
  private func hasData(_ link: LinkState) -> Bool {
    switch link.peerState {
    case .member: true
    case .joining: link.peer.map(seen.appliedMembership.isVoter) == true
    case .bootstrapping: !isBootstrapping(link)
    case nil: false
    }
  }

  /// A peer that has been admitted announces its level.
  private func isBootstrapping(_ link: LinkState) -> Bool {
    guard let peer = link.peer, link.peerState == .bootstrapping else { return false }
    return peers.announcements[peer]?.level ?? .v1 == .v1
  }

  /// The peers that accept this member's connection but have opened none to it, as when a firewall protects it.
  private var oneWayPeers: [String] {
    seen.links.filter { !$0.hasCalledBack }.compactMap(\.peer).map(directory.name)
  }

  private func causeOfSilence(of link: LinkState) -> String? {
    guard link.peer == nil, let failure = link.dialFailure, let target = link.target else { return nil }
    let cause: String
    switch failure {
    case .refused: cause = "connection refused"
    case .noRouteToHost, .networkUnreachable: cause = "no route to the host"
    case .timedOut: cause = "no response, so the host is down or behind a firewall"
    case .unknownHost: cause = "the name does not resolve"
    case .other: return nil
    }
    return "\(directory.name(of: link.slot.initialID)) at \(target.address): \(cause)"
  }

  private func list(_ names: [String]) -> String {
    names.isEmpty ? "none" : names.joined(separator: " ")
  }

  private func advice(canBeEnough: Bool) -> Logger.Message {
    if state.lineages.conflicting.contains(where: { seen.link(to: $0) != nil }) { return Lineage.splitAdvice }
    if !oneWayPeers.isEmpty {
      return """
        waiting for peers that are running but cannot connect to this member. Check that no firewall blocks \
        its peer port, and that they have its right address. Their logs name the cause
        """
    }
    if isBlank, !identity.isFounder, seen.connected.isEmpty {
      return """
        waiting to join the cluster. Check that its members are running and can be reached, and that this \
        member has been added with `tern member add`
        """
    }
    if identity.isFounder, !identity.isAdmitted, isOnlyInitial {
      return """
        this new member cannot vote yet. A new cluster needs a majority of its members, all with the same \
        --initial-cluster. A cluster that has run needs a majority without this member. Start the members that \
        are not connected, or open the way to their peer ports
        """
    }
    if identity.isFounder, !identity.isAdmitted, peers.isRefused {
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
    if !seen.hasEntries, seen.links.contains(where: isBootstrapping) {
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
