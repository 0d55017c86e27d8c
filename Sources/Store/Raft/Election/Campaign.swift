// The candidate's side of elections (§5.2 and §5.4.1 of the paper), with pre-vote (§9.6 of the thesis).

internal import PlantedBugs

extension Raft {
  private var canCampaign: Bool {
    (isVoter || isRemovalUncommitted) && installing == nil
      && !durability.hasStalled(for: configuration.diskStallTimeout, at: now)
  }

  /// Whether the entry that removes this member is in its log but not known to be committed.
  ///
  /// The member may be the only one with that entry. The others then still need its vote, and it refuses them
  /// because its log is longer. So it must campaign, without counting its own vote (§4.2.2 of the thesis).
  private var isRemovalUncommitted: Bool {
    log.membershipIndex > committed && log.previousMembership.isVoter(id)
  }

  /// Whether this member's vote is on its way to the disk.
  ///
  /// Meanwhile it neither starts nor supports another election. That would void the vote, and need a new one from
  /// the same disk. So disks whose syncs outlast every timeout still elect a leader. Members that form a quorum
  /// without this one are not held up.
  var isVotePending: Bool {
    hardState.votedFor != nil && hardState != durability.hardState && !Planted.has(.retryCancelsElection)
  }

  /// Whether the state machine has been unable to apply entries for `diskStallTimeout`, for lack of disk
  /// space.
  ///
  /// Such a member campaigns four election timeouts later than the others, so it leads only if nobody else
  /// wins. It must not stop campaigning altogether. Suppose that A is blocked, B is down, and C lacks A's
  /// last entry. A refuses to vote for C, so only A can win. Its log still works, so it brings C up to date,
  /// and can then transfer leadership to C.
  var isBlocked: Bool {
    blockedSince.map { now.since($0) >= configuration.diskStallTimeout } == true
  }

  /// Returns when to campaign: at a random time between one and two election timeouts from now (§5.2). Each
  /// voter of higher priority adds a quarter of a timeout. A slow member adds two timeouts, and one whose state
  /// machine is blocked four.
  func electionDeadline() -> MonotonicTime {
    let timeout = electionTimeout
    var preferred = 0
    if !configuration.priorities.isEmpty {
      let own = priority(of: id)
      preferred = log.membership.voters.count { priority(of: $0) > own }
    }
    let handicap = isBlocked ? 4 * timeout : slowMembers.contains(id) ? 2 * timeout : 0
    return now.advanced(
      by: timeout + random.below(timeout, at: now) + UInt64(preferred) * (timeout / 4) + handicap)
  }

  mutating func electionTimedOut() {
    guard isVotePending else { return startPreVote() }
    noteSilentLeader()
    guard case .candidate(var candidate) = state else {
      return becomeFollower(of: nil, until: electionDeadline())
    }
    candidate.deadline = electionDeadline()
    state = .candidate(candidate)
  }

  /// Asks the voters whether this member would win an election. No term changes, so a leader is not
  /// disrupted.
  mutating func startPreVote() {
    noteSilentLeader()
    guard canCampaign else { return becomeFollower(of: nil, until: electionDeadline()) }
    guard !isSoleVoter else { return startCampaign(isTransfer: false) }
    leaveRole()
    let half = electionTimeout / 2
    var candidate = PreCandidate(since: now, deadline: now.advanced(by: half + random.below(half, at: now)))
    candidate.votes.record(id, granted: true)
    switch state {
    case .candidate(let election): candidate.election = election
    case .preCandidate(let previous): candidate.election = previous.election
    case .follower, .leader: break
    }
    state = .preCandidate(candidate)
    for voter in log.membership.all where voter != id { requestVote(of: voter) }
  }

  /// Increments the term and votes for itself (§5.2). That vote counts only once it is durable.
  mutating func startCampaign(isTransfer: Bool) {
    guard canCampaign, !(isTransfer && isBlocked) else { return }
    leaveRole()
    change(term: hardState.term + 1, vote: id)
    let timeout = electionTimeout
    state = .candidate(
      Candidate(
        since: now, deadline: now.advanced(by: timeout / 2 + random.below(timeout, at: now)),
        isTransfer: isTransfer)
    )
    continueCampaign()
  }

  /// Sends the vote requests once the log is durable, and counts the candidate's own vote once that is
  /// durable.
  ///
  /// The requests need not wait for the vote, because they promise nothing about it. They must wait for the
  /// log whose last position they state. Suppose that a candidate asks for votes in term 5 with a log that
  /// ends at index 10, and crashes before term 5 and index 10 reach its disk. It restarts in term 4 with a
  /// log that ends at 9, and campaigns for term 5 again. A delayed vote for the longer log could now elect it
  /// without entry 10, which may be committed.
  mutating func continueCampaign() {
    guard case .candidate(var candidate) = state else { return }
    if !candidate.hasAsked,
      durability.index == log.lastIndex || Planted.has(.campaignsBeforeDurable)
    {
      candidate.hasAsked = true
      state = .candidate(candidate)
      for voter in log.membership.all where voter != id { requestVote(of: voter) }
    }
    if durability.hardState == hardState || Planted.has(.campaignsBeforeDurable) {
      candidate.votes.record(id, granted: true)
      state = .candidate(candidate)
    }
    countVotes()
  }

  /// Returns the pre-vote or vote request to send, or resend, to `voter`. Returns nil if none is due.
  func voteRequest(to voter: MemberID) -> Message.Content? {
    guard log.membership.isVoter(voter) else { return nil }
    switch state {
    case .preCandidate:
      return .preVote(VoteRequest(lastPosition: log.lastPosition, isTransfer: false))
    case .candidate(let candidate) where candidate.hasAsked:
      return .vote(VoteRequest(lastPosition: log.lastPosition, isTransfer: candidate.isTransfer))
    case .candidate, .follower, .leader:
      return nil
    }
  }

  mutating func requestVote(of voter: MemberID) {
    if let request = voteRequest(to: voter) { send(request, to: voter) }
  }

  /// A candidate leads only once its own vote is durable, even if the other votes are a quorum without it.
  ///
  /// Suppose that three of five members elect A in term 5 while A's disk stalls, and that A sends an entry and loses
  /// power. It restarts in term 4 and campaigns for term 5 again. The same members repeat their votes, so A would send
  /// a different entry with the same index and term.
  mutating func countVotes() {
    switch state {
    case .preCandidate(let candidate) where candidate.votes.hasWon(in: log.membership):
      startCampaign(isTransfer: false)
    case .candidate(let candidate) where candidate.votes.hasWon(in: log.membership):
      if candidate.votes.granted.contains(id) { lead() }
    case .candidate(let candidate) where candidate.votes.hasLost(in: log.membership):
      becomeFollower(of: nil, until: candidate.deadline)
    case .preCandidate, .candidate, .follower, .leader:
      break
    }
  }

  /// Becomes the leader. ElectionSafety: this requires a quorum of votes in the current term.
  private mutating func lead() {
    guard case .candidate(let candidate) = state, candidate.votes.hasWon(in: log.membership) else {
      preconditionFailure("cannot become leader without a quorum of votes")
    }
    precondition(
      hardState.votedFor == id && (durability.hardState == hardState || Planted.has(.campaignsBeforeDurable)),
      "cannot become leader before its own vote is durable")
    // A blocked member gets a full `diskStallTimeout` as leader before it transfers leadership again.
    if blockedSince != nil { blockedSince = now }
    timeout.recordLeader()
    let next = log.lastIndex + 1
    let peers = log.membership.all.filter { $0 != id }.map {
      Peer(id: $0, mode: .probe(Peer.Probe(next: next)), lastHeard: now, isOpen: !closed.contains($0))
    }
    state = .leader(
      Leader(
        termStart: next, peers: peers, heartbeatDeadline: now.advanced(by: configuration.heartbeatInterval)))
    append(Entry(index: next, term: hardState.term, kind: .empty, payload: []))
  }

  // MARK: Following

  /// Moves to a higher term that a message carried, and becomes a follower (§5.1).
  mutating func adopt(_ term: Term) {
    precondition(term > hardState.term, "the new term must be higher than the current term")
    change(term: term, vote: nil)
    if case .follower(let follower) = state {
      becomeFollower(of: nil, until: follower.deadline)
    } else if case .leader(let leader) = state, leader.transfer == nil, !isBlocked, !slowMembers.contains(id)
    {
      // A leader that resumes from a pause can spoil an election, because the voters that hear it again ignore the
      // candidate. They would all wait for a whole timeout, so it campaigns early unless a successor is heard.
      becomeFollower(of: nil, until: min(electionDeadline(), now.advanced(by: electionTimeout / 4)))
    } else {
      becomeFollower(of: nil, until: electionDeadline())
    }
  }

  /// Resets the election timer. Any message from the current term's leader counts as a heartbeat.
  mutating func hear(leader: MemberID) {
    timeout.recordLeader()
    let deadline = electionDeadline()
    if case .follower = state {
      // A term has one leader, so what the follower knows about that leader's log remains valid.
      let (contact, now) = (Follower.Contact.heard(leader, at: now, wakesAt: wakeTime), now)
      state.follower?.hear(contact, at: now, until: deadline)
    } else {
      becomeFollower(of: leader, until: deadline)
    }
  }

  mutating func becomeFollower(of leader: MemberID?, until deadline: MonotonicTime) {
    leaveRole()
    let follower = Follower(
      contact: leader.map { .heard($0, at: now, wakesAt: wakeTime) } ?? .none, deadline: deadline,
      agreed: initialAgreement)
    state = .follower(follower)
  }

  /// Refuses the reads that only the current role could have served.
  mutating func leaveRole() {
    switch state {
    case .follower:
      let reads = state.follower?.reads.takeAll() ?? []
      guard !reads.isEmpty else { return }
      outputs.append(.readRefused(reads, .notLeader(leader: nil, term: hardState.term)))
    case .leader(let role):
      refuseReads(of: role)
    case .preCandidate, .candidate:
      break
    }
  }

  /// Becomes a follower in the same term. With `handingOver`, it tells the best successor to campaign at
  /// once.
  mutating func stepDown(handingOver: Bool) {
    guard case .leader(let leader) = state else { return }
    if handingOver {
      // Send the waiting entries first, because this member would not vote for a successor that lacks them.
      releaseBatch(isLast: true)
      replicate()
      if let heir = bestHeir(of: leader) { send(.timeoutNow, to: heir) }
    }
    becomeFollower(of: nil, until: electionDeadline())
  }
}
