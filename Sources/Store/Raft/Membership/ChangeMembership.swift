// Membership changes by joint consensus (§6 of the paper, §4.3 of the thesis).
//
// A membership takes effect when its entry is appended, and is reverted if that entry is truncated. A leader
// makes one change at a time, and only after it has committed an entry of its own term.
//
// For example, to replace the voter C with D, the leader appends a joint membership with the voters A, B, D
// and the outgoing voters A, B, C. Elections and commits then need a majority of each. Once that entry is
// committed, the leader appends the membership A, B, D. A change of learners alone needs no joint step.

extension Raft {
  /// A learner that lacks more committed entries than this is not promoted.
  private static let promotionLag: UInt64 = 4096

  mutating func changeMembership(_ change: MembershipChange, id request: RequestID) {
    guard case .leader(let leader) = state else {
      let refusal = ProposalRefusal.notLeader(leader: status.leader, term: hardState.term)
      outputs.append(.membershipRefused(request, refusal))
      return
    }
    guard leader.transfer == nil else {
      outputs.append(.membershipRefused(request, .transferring))
      return
    }
    guard committed >= leader.termStart, log.membershipIndex <= committed, !log.membership.isJoint else {
      outputs.append(.membershipRefused(request, .notReady))
      return
    }
    do throws(ProposalRefusal) {
      let next = try membership(after: change, leader)
      appendMembership(next)
      outputs.append(.proposalAccepted(request, at: log.lastPosition))
    } catch {
      outputs.append(.membershipRefused(request, error))
    }
  }

  private func membership(
    after change: MembershipChange, _ leader: Leader
  ) throws(ProposalRefusal) -> Membership {
    let old = log.membership
    var voters = Set(old.voters)
    var learners = Set(old.learners)
    switch change {
    case .addLearner(let member):
      guard !old.contains(member) else { throw .invalid("\(member) is already a member") }
      learners.insert(member)
    case .promote(let member):
      try requireCaughtUp(member, learners, leader)
      learners.remove(member)
      voters.insert(member)
    case .remove(let member):
      guard old.contains(member) else { throw .invalid("\(member) is not a member") }
      voters.remove(member)
      learners.remove(member)
    case .replace(let member, let successor):
      guard voters.contains(member) else { throw .invalid("\(member) is not a voter") }
      try requireCaughtUp(successor, learners, leader)
      voters.remove(member)
      learners.remove(successor)
      voters.insert(successor)
    case .set(let newVoters, let newLearners):
      guard Set(newVoters).isDisjoint(with: newLearners) else {
        throw .invalid("a voter cannot also be a learner")
      }
      voters = Set(newVoters)
      learners = Set(newLearners)
    }
    guard !voters.isEmpty else { throw .invalid("cannot remove the last voter") }
    let next = Membership(voters: voters, learners: learners)
    guard next != old else { throw .invalid("the membership would not change") }
    return next.voters == old.voters
      ? next : Membership(voters: voters, outgoing: old.voters, learners: learners)
  }

  /// Refuses to promote a learner that lags. As a voter it would count towards the quorum's size without
  /// being able to acknowledge new entries, which could stall commits (§4.2.1 of the thesis).
  private func requireCaughtUp(
    _ member: MemberID, _ learners: Set<MemberID>, _ leader: Leader
  ) throws(ProposalRefusal) {
    guard learners.contains(member), let at = leader.position(of: member) else {
      throw .invalid("\(member) is not a learner: add it as a learner first")
    }
    guard case .replicate = leader.peers[at].mode, leader.peers[at].match + Self.promotionLag >= committed
    else {
      throw .notReady
    }
  }

  private mutating func appendMembership(_ membership: Membership) {
    let index = log.lastIndex + 1
    append(
      Entry(index: index, term: hardState.term, kind: .membership, payload: membership.encoded),
      membership: membership)
  }

  /// Updates a leader's peers to the membership that was just appended, so that it replicates to those
  /// members only.
  mutating func followMembership() {
    guard case .leader(let leader) = state else { return }
    let next = log.lastIndex
    let peers = log.membership.all.filter { $0 != id }.map { member in
      if let at = leader.position(of: member) { return leader.peers[at] }
      return Peer(
        id: member, mode: .probe(Peer.Probe(next: next)), lastHeard: now, isOpen: !closed.contains(member))
    }
    state.leader?.peers = peers
    // A round of reads may be waiting for a member that has just gone. If no peer is left, no response would end it.
    finishReadRound()
  }

  /// Continues a change after the commit index has advanced. A committed joint membership is followed by the
  /// final one. A leader that is not a voter in the committed membership steps down (§4.2.2 of the thesis).
  mutating func continueMembershipChange() {
    guard case .leader = state, log.membershipIndex <= committed else { return }
    if log.membership.isJoint {
      appendMembership(log.membership.settled)
    } else if !isVoter {
      stepDown(handingOver: true)
    }
  }
}
