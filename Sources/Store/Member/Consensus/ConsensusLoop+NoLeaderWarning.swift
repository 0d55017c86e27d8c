internal import Configuration
internal import Logging
internal import NIOCore
internal import Raft

/// A member without a leader can do nothing but wait, and who runs it must hear for what, and what to do.
extension ConsensusLoop {
  private static let interval = TimeAmount.seconds(10)
  private static let reminder = TimeAmount.seconds(60)
  private static let recently = TimeAmount.milliseconds(2500)

  func warnIfNoLeader() {
    guard !hasStopped else { return }
    noLeaderTimer = eventLoop.scheduleTask(in: Self.interval) { self.warnIfNoLeader() }
    warnOfContestedSlots()
    guard status.leader == nil else {
      leaderless = nil
      return
    }
    let now = eventLoop.now
    guard let (since, told) = leaderless else {
      leaderless = (now, nil)
      return
    }
    guard told.map({ now - $0 >= Self.reminder }) ?? true else { return }
    leaderless = (since, now)
    warnIfNoLeader(seconds: (now - since).nanoseconds / 1_000_000_000)
  }

  private func warnIfNoLeader(seconds: Int64) {
    var silent: [String] = []
    var holders: [String] = []
    var others: [String] = []
    for member in parts.configuration.members {
      let slot = parts.configuration.slot(of: member)
      if slot == identity.slot {
        if membershipState.isMember { holders.append(member.name) } else { others.append(member.name) }
      } else if links[slot]?.peer == nil {
        silent.append(member.name)
      } else if peerStates[slot]?.isMember == true {
        holders.append(member.name)
      } else {
        others.append(member.name)
      }
    }
    let needed = parts.configuration.quorum
    logger.error(
      advice(canBeEnough: holders.count + silent.count >= needed),
      metadata: [
        "with data": "\(list(holders))", "without": "\(list(others))", "not connected": "\(list(silent))",
        "needed": "\(needed)", "seconds": "\(seconds)",
      ])
  }

  /// Two processes that both take themselves for the same member, for longer than one may take to follow the other.
  private func warnOfContestedSlots() {
    let rivals = links.keys.filter { slot in
      (listener?.claimants(of: slot, since: eventLoop.now - Self.recently).count ?? 0) > 1
    }
    for slot in rivals.sorted(by: { $0.initialID < $1.initialID }) where contestedSlots.contains(slot) {
      logger.error(
        """
        two processes with different data directories claim to be this member. Stop the one that should \
        not be running
        """,
        metadata: ["member": "\(name(of: slot.initialID))"])
    }
    contestedSlots = Set(rivals)
  }

  private func list(_ names: [String]) -> String {
    names.isEmpty ? "none" : names.joined(separator: " ")
  }

  private func advice(canBeEnough: Bool) -> Logger.Message {
    if identity.hasInitialID, !identity.isAdmitted {
      return """
        cluster bootstrap is waiting for all members. Start the members that are not connected, with \
        empty data directories, or with their existing ones if the cluster was bootstrapped before. If a \
        member has lost its directory in the meantime, stop all members, empty all data directories, and \
        start them again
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
      member with --force-new-cluster, or restore a snapshot with `tern snapshot restore`
      """
  }
}
