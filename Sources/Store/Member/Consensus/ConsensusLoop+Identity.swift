internal import Configuration
internal import Logging
internal import PlantedBugs
internal import Raft
internal import Synchronization

/// A member whose data directory is not the one that its peers know.
package struct RefusedIdentity: Error, CustomStringConvertible {
  let name: String
  let peer: String

  package var description: String {
    """
    member \(name) was rejected: its data directory is not the one that member \(peer) has recorded for \
    it. Put the original directory back, or start the member with an empty one: it then rejoins as a \
    learner and receives all data from the cluster.
    """
  }
}

/// A member whose place another data directory has taken for good.
package struct ReplacedIdentity: Error, CustomStringConvertible {
  let name: String
  let id: MemberID
  let successor: MemberID

  package var description: String {
    """
    member \(name) was rejected: its data directory (ID \(id)) was considered lost and has been replaced \
    by another (ID \(successor)). Start the member with the replacement directory. If that is lost too, \
    move this directory's contents elsewhere and start with it empty: the member then rejoins as a \
    learner.
    """
  }
}

/// Which data directory may speak for a slot.
extension ConsensusLoop {
  /// Returns nil if the peer belongs to this cluster. A directory without data cannot know that its cluster
  /// was recovered under a new ID, so it takes the ID from the first member that dials it.
  func verifyCluster(of hello: Hello) -> Welcome? {
    let configuredID = parts.configuration.clusterID
    // A member whose identity file is corrupt knows only the configured ID.
    if hello.clusterID == identity.clusterID || (hello.purpose == .inquiry && hello.clusterID == configuredID)
    {
      return nil
    }
    guard ClusterID.haveSameName(hello.clusterID, configuredID), identity.slot.holds(hello.to),
      let link = linkToSlot(of: hello.from)
    else { return .refused(reason: "cluster ID mismatch: check the cluster name in cluster.conf") }
    if hello.membershipState == .bootstrapping, membershipState.isMember {
      // It must not bootstrap an empty cluster with other new directories.
      link.dial()
      return .refusedIncarnation
    }
    // Term 0 proves that it has never voted, nor heard from a leader.
    if hello.membershipState.isMember, hello.clusterID != configuredID, !membershipState.isMember,
      status.term == 0
    {
      join(cluster: hello.clusterID, of: name(of: hello.from))
      return .refused(reason: "the peer is joining this cluster")
    }
    return .refused(
      reason: """
        cluster ID mismatch: the peer is in cluster \(String(identity.clusterID, radix: 16)), not \
        \(String(hello.clusterID, radix: 16)), because one of the two was restored or forced to start a new \
        cluster. A member with an empty data directory joins the recovered cluster by itself
        """)
  }

  private func join(cluster id: UInt64, of peer: String) {
    do {
      try identity.join(cluster: id)
    } catch {
      return parts.onFatal(error)
    }
    core = nil
    parts.ownID.cluster = id
    logger.notice(
      "the cluster was recovered under a new ID; joining it with this empty data directory",
      metadata: ["peer": "\(peer)", "cluster": "\(String(id, radix: 16))", "id": "\(myself)"])
    restartHandshakes()
  }

  /// nil if the peer in a handshake is accepted.
  func verifyIdentity(
    _ peer: MemberID, _ membershipState: Hello.MembershipState, incarnation: UInt64, _ slot: MemberSlot
  ) -> Welcome? {
    if let refusal = refusalOfStranger(in: slot) { return refusal }
    let hasInitialID = peer == slot.initialID
    if membershipState == .bootstrapping {
      // A newcomer can neither vouch for a founder nor say that there was another before it.
      guard identity.hasInitialID || self.membershipState.isMember else {
        return .refused(
          reason: "the peer has not joined the cluster yet and cannot verify a new member's identity")
      }
      // One that came to its own slot later can't know who voted before it: only those who founded the cluster,
      // and remember it, may say that nobody has.
      guard hasInitialID, identity.hasInitialID, successor(of: peer, in: slot, since: 0) == nil else {
        return .refusedIncarnation
      }
    }
    if case .member(let since) = membershipState, let successor = successor(of: peer, in: slot, since: since)
    {
      return .refusedReplaced(by: successor)
    }
    do {
      guard try knows(peer, membershipState, in: slot, incarnation: incarnation) else {
        if membershipState != .bootstrapping,
          refusedIncarnations.updateValue(incarnation, forKey: slot) != incarnation
        {
          logger.error(
            "rejected peer: its data directory is not the one recorded for it",
            metadata: ["peer": "\(name(of: peer))"])
        }
        return .refusedIncarnation
      }
    } catch let error as FileError where error.isOutOfSpace {
      return .refused(reason: "the peer's disk is full: \(error)")
    } catch {
      parts.onFatal(error)
      return .refused(reason: "the peer is shutting down after a fatal error")
    }
    return nil
  }

  /// A slot that the membership has nobody for, and never had: the file was edited since the cluster was founded.
  private func refusalOfStranger(in slot: MemberSlot) -> Welcome? {
    let membership = parts.applier.appliedMembership.withLock { $0.membership }
    guard membership != Membership.none, !membership.all.contains(where: slot.holds) else {
      strangers.remove(slot)
      return nil
    }
    if strangers.insert(slot).inserted {
      logger.error(
        """
        ignoring a member in cluster.conf that is not part of the initial cluster. Members cannot be \
        renamed or added by editing the file: restore the original names on all machines
        """,
        metadata: ["member": "\(name(of: slot.initialID))"])
    }
    return .refused(
      reason: "the initial cluster has no member with this name. Restore the member's original name")
  }

  /// Who holds the slot instead of a member that a committed membership had at `since`, if it is known here that a
  /// later one hasn't.
  private func successor(of member: MemberID, in slot: MemberSlot, since: LogIndex) -> MemberID? {
    // The index first: the membership is then at least as new.
    guard appliedIndex >= since else { return nil }
    let applied = parts.applier.appliedMembership.withLock { $0.membership }
    guard !applied.contains(member) else { return nil }
    return applied.voters.first(where: slot.holds)
  }

  /// Whether the directory is the one that goes by this ID. What is told of a initial ID is durable. One that is no
  /// member yet has no say against one that is.
  private func knows(
    _ id: MemberID, _ membershipState: Hello.MembershipState, in slot: MemberSlot, incarnation: UInt64
  ) throws -> Bool {
    if id == slot.initialID {
      let overrules = membershipState.isMember && !self.membershipState.isMember
      return try identity.meet(id, incarnation: incarnation, overrules: overrules) == .known
        || Planted.has(.trustsNewDirectory)
    }
    guard id == slot.id(ofDirectory: incarnation) else { return false }
    try identity.forget(slot.initialID, incarnation: incarnation)
    return true
  }

  /// A new directory learns that there was one before it: it must not vote under that one's ID, and asks to be
  /// taken in under its own.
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
    parts.ownID.value = myself
    parts.applier.appliedMembership.withLock { $0 = (.none, 0) }
    restored.snapshot.membership = .none
    admittedBy = []
    for link in links.values { link.drop() }
    listener?.dropConnections()
    startVotingIfAdmitted()
  }
}
