// The voter's side of elections (§5.2 and §5.4.1 of the paper). A member that has recently heard from a
// leader grants no vote, so that other members cannot disrupt that leader (§4.2.3 of the thesis).

internal import PlantedBugs

extension Raft {
  /// Whether this member leads, or has heard from the leader within the last election timeout.
  private var protectsLeader: Bool {
    switch state {
    case .leader: true
    case .follower(let follower):
      if case .heard(_, let at, _) = follower.contact {
        now.since(max(at, follower.partialAppend?.graceEnd ?? at)) < electionTimeout
      } else {
        false
      }
    case .preCandidate, .candidate: false
    }
  }

  /// Whether a log that ends at `last` may have every committed entry (§5.4.1).
  private func isUpToDate(_ last: LogPosition) -> Bool {
    (last >= log.lastPosition && last.term != conflict?.term) || Planted.has(.votesForShorterLog)
  }

  mutating func handlePreVote(_ request: VoteRequest, term: Term, from candidate: MemberID) {
    if protectsLeader {
      let declined = DeclinedPreVote(candidate: candidate, request: request, term: term, at: now)
      state.follower?.declined = declined
      return respondToPreVote(false, term: term, to: candidate)
    }
    guard !isVotePending else { return respondToPreVote(false, term: term, to: candidate) }
    let isGood = term >= hardState.term && isUpToDate(request.lastPosition)
    if Planted.has(.deafToPreVotes), case .preCandidate = state { return }
    if isGood, !outranks(candidate, with: request.lastPosition) {
      respondToPreVote(true, term: term, to: candidate)
      giveWay()
    } else {
      respondToPreVote(false, term: term, to: candidate)
      if case .follower = state, request.lastPosition < log.lastPosition, log.membership.isVoter(candidate) {
        startPreVote()
      }
    }
  }

  private mutating func respondToPreVote(_ granted: Bool, term: Term, to candidate: MemberID) {
    send(.preVoteResponse(granted: granted, asked: term), to: candidate)
  }

  /// Whether this member has just started a campaign that takes precedence over that of `other`.
  ///
  /// This avoids split votes. Precedence lasts only briefly, so that a member whose requests reach nobody
  /// cannot block an election.
  private func outranks(_ other: MemberID, with last: LogPosition) -> Bool {
    let moment = configuration.suspicionStagger &* 4
    switch state {
    case .preCandidate(let own):
      // A member with a more up-to-date log would never grant our pre-vote. If we rejected its pre-vote too,
      // neither could win before a timeout.
      return now.since(own.since) < moment && last <= log.lastPosition && rank(of: id) < rank(of: other)
    case .candidate(let own):
      return now.since(own.since) < moment
    case .follower, .leader:
      return false
    }
  }

  /// Delays this member's own campaign, so that the member whose pre-vote it granted has time to win.
  private mutating func giveWay() {
    let stagger = configuration.suspicionStagger
    let moment = now.advanced(by: stagger * 4 + random.below(stagger * 4, at: now))
    switch state {
    case .follower(let follower):
      state.follower?.deadline = max(follower.deadline, moment)
    case .preCandidate(let own):
      guard var election = own.election else { return becomeFollower(of: nil, until: moment) }
      // Only the pre-vote ends. The other member may fail, and late votes can still win this election.
      election.deadline = moment
      state = .candidate(election)
    case .candidate, .leader:
      break
    }
  }

  mutating func handlePreVoteResponse(_ granted: Bool, asked: Term, term: Term, from voter: MemberID) {
    if term > hardState.term, !granted { return adopt(term) }
    guard case .preCandidate(var candidate) = state, asked == hardState.term else { return }
    candidate.votes.record(voter, granted: granted)
    state = .preCandidate(candidate)
    countVotes()
  }

  /// Handles a RequestVote. The caller ensures that `term` is at least the current term.
  mutating func handleVote(_ request: VoteRequest, term: Term, from candidate: MemberID) {
    if term > hardState.term {
      // While there is a leader, ignore the request and its higher term. If the candidate is still a member,
      // it rejects the leader's next append with that term, and the leader steps down then. If it gets no
      // appends, it has been removed and must not disrupt the cluster.
      guard request.isTransfer || !protectsLeader else { return }
      adopt(term)
    }
    let isGood = isUpToDate(request.lastPosition)
    if isGood, case .preCandidate(let own) = state, own.election == nil {
      becomeFollower(of: nil, until: own.deadline)
    }
    let isFree =
      hardState.votedFor == nil || hardState.votedFor == candidate || Planted.has(.votesTwice)
    guard isGood, isFree, case .follower(let follower) = state, follower.leader == nil else {
      send(.voteResponse(granted: false), to: candidate)
      if !isGood, hardState.votedFor == nil, log.membership.isVoter(candidate), case .follower = state {
        startPreVote()
      }
      return
    }
    if !Planted.has(.votesTwice) || hardState.votedFor == nil { change(term: term, vote: candidate) }
    let deadline = electionDeadline()
    state.follower?.deadline = deadline
    sendWhenDurable(.voteResponse(granted: true), to: candidate)
  }

  mutating func handleVoteResponse(_ granted: Bool, from voter: MemberID) {
    if case .preCandidate(var retry) = state, var election = retry.election {
      // The term, the vote and the log are those of the election: any change of them ends a pre-vote.
      election.votes.record(voter, granted: granted)
      retry.election = election
      state = election.votes.hasWon(in: log.membership) ? .candidate(election) : .preCandidate(retry)
      return countVotes()
    }
    guard case .candidate(var candidate) = state else { return }
    candidate.votes.record(voter, granted: granted)
    state = .candidate(candidate)
    countVotes()
  }
}
