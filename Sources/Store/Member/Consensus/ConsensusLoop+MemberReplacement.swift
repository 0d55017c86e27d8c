internal import Configuration
internal import Logging
internal import NIOCore
internal import Raft

/// A leader takes new data directories in for those that were lost: one that answers at its member's address, and
/// whose predecessor is silent, first becomes a learner; when it has caught up it takes its predecessor's place,
/// by joint consensus. Every step is an entry of the log, so whoever leads next goes on from where it stands, and
/// the directory itself has nothing to decide.
extension ConsensusLoop {
  private static let interval = TimeAmount.milliseconds(100)

  /// To be called when there may be something to do; it then looks again until there is nothing left.
  func scheduleMemberReplacement() {
    guard memberReplacement == nil, !hasStopped, status.role == .leader, !slotsToFill.isEmpty else { return }
    memberReplacement = eventLoop.scheduleTask(in: Self.interval) {
      self.memberReplacement = nil
      self.advanceMemberReplacement()
      self.endTurn()
      self.scheduleMemberReplacement()
    }
  }

  /// Where somebody else answers than the membership has as a voter, or a learner has been left over, and who is
  /// there. This member holds its own slot.
  private var slotsToFill: [(slot: MemberSlot, present: MemberID)] {
    guard let membership = core?.raft.membership else { return [] }
    let present = links.values.compactMap { link in link.peer.map { (slot: link.slot, present: $0) } }
    return (present + [(slot: identity.slot, present: myself)]).filter { slot, present in
      // A slot that the membership has nobody for is no part of the cluster, whatever cluster.conf says.
      membership.all.contains(where: slot.holds)
        && (!membership.voters.contains(present) || membership.learners.contains(where: slot.holds))
    }.sorted { $0.slot.initialID < $1.slot.initialID }
  }

  private func advanceMemberReplacement() {
    guard status.role == .leader, let membership = core?.raft.membership, !membership.isJoint else { return }
    for (slot, present) in slotsToFill {
      guard let (change, news) = change(for: present, in: slot, membership) else { continue }
      step(.changeMembership(change, id: newRequestID()))
      if core?.raft.membership != membership {
        logger.notice(news, metadata: ["peer": "\(name(of: present))", "id": "\(present)"])
      }
      return
    }
  }

  /// The next step for a slot at which `present` answers, and what there is to tell of it.
  private func change(
    for present: MemberID, in slot: MemberSlot, _ membership: Membership
  ) -> (MembershipChange, Logger.Message)? {
    let others = membership.learners.filter { !slot.holds($0) }
    let learners = membership.learners.filter(slot.holds)
    // After a forced new cluster, a slot has no voter until its member rejoins.
    let voter = membership.voters.first(where: slot.holds)
    if present == voter {
      guard !learners.isEmpty else { return nil }
      return (
        .set(voters: membership.voters, learners: others),
        "member returned with its original data directory; removing the replacement learner"
      )
    }
    if let voter, isHeard(voter) { return nil }
    guard learners == [present] else {
      return (
        .set(voters: membership.voters, learners: others + [present]),
        "member returned with a new data directory; adding it as a learner"
      )
    }
    guard hasCaughtUp(present) else { return nil }
    guard let voter else { return (.promote(present), "learner caught up; promoting it to a voter") }
    return (
      .replace(voter, with: present),
      "learner caught up; promoting it to replace the lost member"
    )
  }

  /// Whether the member has been heard from so lately that it may be alive after all, somewhere.
  private func isHeard(_ member: MemberID) -> Bool {
    guard let progress = core?.raft.progress.first(where: { $0.id == member }) else { return false }
    return now.nanoseconds &- progress.lastHeard.nanoseconds
      < 2 &* parts.configuration.timing.electionTimeout.nanoseconds
  }

  /// By rounds, as §4.2.1 of the thesis has it: a round ends when the member has all that the log held when it began.
  /// One that took less than an election timeout, or than ten times the interval at which this is looked at, shows
  /// that the member keeps up, whatever the load: what is left to get once it votes takes no longer. (There the
  /// tenth round decides, and a member that is too slow is refused; here the rounds go on until it is not.)
  private func hasCaughtUp(_ member: MemberID) -> Bool {
    guard let core, let progress = core.raft.progress.first(where: { $0.id == member }),
      progress.mode == .replicate
    else {
      rounds[member] = nil
      return false
    }
    guard let round = rounds[member] else {
      beginRound(for: member)
      return false
    }
    guard progress.match >= round.goal else { return false }
    let limit = max(
      parts.configuration.timing.electionTimeout.nanoseconds, 10 * UInt64(Self.interval.nanoseconds))
    let isShort = now.nanoseconds &- round.began.nanoseconds < limit
    beginRound(for: member)
    return isShort
  }

  private func beginRound(for member: MemberID) {
    guard let core else { return }
    rounds[member] = CatchUpRound(goal: core.raft.lastIndex, began: now)
  }
}

/// A round of a learner's catching up.
struct CatchUpRound {
  var goal: LogIndex
  var began: MonotonicTime
}
