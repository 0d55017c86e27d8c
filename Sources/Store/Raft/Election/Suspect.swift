// Failure detection by closed connections, which the paper does not have.
//
// When a process dies, the kernel closes its connections long before an election timeout would expire. A
// follower whose connection to the leader closes therefore suspects the leader, and starts a pre-vote without
// waiting for the timeout. Members that still hear the leader reject the pre-vote, so one broken connection
// disrupts nothing.
//
// An election can thus start at any time. Leader leases, which assume that it cannot, would be unsafe and are
// not used.

extension Raft {
  mutating func connectionClosed(to peer: MemberID) {
    closed.insert(peer)
    if silentLeader?.id == peer { silentLeader = nil }
    switch state {
    case .follower(let follower) where follower.leader == peer:
      suspect(peer, declined: follower.declined)
    case .leader(let leader):
      guard let at = leader.position(of: peer) else { return }
      state.leader?.peers[at].isOpen = false
    case .follower, .preCandidate, .candidate:
      break
    }
  }

  mutating func connectionOpened(to peer: MemberID) {
    closed.remove(peer)
    switch state {
    case .leader(let leader):
      guard let at = leader.position(of: peer) else { return }
      reopen(at)
    case .preCandidate, .candidate:
      requestVote(of: peer)
    case .follower:
      break
    }
  }

  /// Resumes replication to the peer at position `at` by probing, because messages in flight were lost with
  /// the old connection.
  mutating func reopen(_ at: Int) {
    guard var peer = state.leader?.peers[at] else { return }
    peer.isOpen = true
    if case .replicate = peer.mode { peer.probe(from: peer.match + 1) }
    if case .probe(let probe) = peer.mode { peer.probe(from: probe.next) }
    state.leader?.peers[at] = peer
  }

  private mutating func suspect(_ leader: MemberID, declined: DeclinedPreVote?) {
    let reads = state.follower?.reads.takeAll() ?? []
    if !reads.isEmpty { outputs.append(.readRefused(reads, .notLeader(leader: nil, term: hardState.term))) }
    let rank = UInt64(rank(of: id, without: leader))
    let stagger = configuration.suspicionStagger
    let delay = rank == 0 ? 0 : rank * stagger + random.below(stagger / 2, at: now)
    state.follower?.contact = .suspected(leader)
    state.follower?.deadline = now.advanced(by: delay)
    state.follower?.declined = nil
    if let declined, now.since(declined.at) < electionTimeout / 2 {
      handlePreVote(declined.request, term: declined.term, from: declined.candidate)
    }
    if case .follower(let follower) = state, now >= follower.deadline { startPreVote() }
  }

  /// Returns the member's place, from 0, in the order in which voters campaign after losing `leader`.
  ///
  /// Higher priorities come first. The order among equals rotates with each term, so that a candidate that
  /// cannot win is not always first.
  func rank(of member: MemberID, without leader: MemberID? = nil) -> Int {
    let voters = log.membership.voters.filter { $0 != leader }
    guard let own = voters.firstIndex(of: member) else { return voters.count }
    let turn = Int(hardState.term % UInt64(max(1, voters.count)))
    func place(_ at: Int) -> Int { (at + turn) % voters.count }
    var before = 0
    for (at, other) in voters.enumerated() where other != member {
      let difference = priority(of: other) - priority(of: member)
      if difference > 0 || (difference == 0 && place(at) < place(own)) { before += 1 }
    }
    return before
  }
}
