extension Raft {
  /// Compares the message's term with the current one (§5.1), and passes the message to its handler.
  mutating func receive(_ message: Message, from sender: MemberID) {
    guard sender != id, message.term < .max else { return }
    measureSilence(of: sender, endedBy: message.content)
    heard(from: sender)
    switch message.content {
    case .preVote(let request):
      return handlePreVote(request, term: message.term, from: sender)
    case .preVoteResponse(let granted, let asked):
      guard log.membership.contains(sender) else { return }
      return handlePreVoteResponse(granted, asked: asked, term: message.term, from: sender)
    case .vote(let request) where message.term >= hardState.term:
      return handleVote(request, term: message.term, from: sender)
    default:
      break
    }
    if message.term < hardState.term { return respondToStale(message, from: sender) }
    if handleInConflict(message, from: sender) { return }
    if message.term > hardState.term {
      guard message.content.comesFromLeader || log.membership.contains(sender) else { return }
      adopt(message.term)
    }
    if message.content.comesFromLeader {
      if case .leader = state { return }
      if let known = followedLeader, known != sender { return }
      if case .append = message.content { state.follower?.partialAppend = nil }
      hear(leader: sender)
    }
    handle(message.content, from: sender)
  }

  private mutating func handle(_ content: Message.Content, from sender: MemberID) {
    switch content {
    case .append(let append): handleAppend(append, from: sender)
    case .appendResponse(let response): handleAppendResponse(response, from: sender)
    case .committed(let position): handleCommitted(position)
    case .heartbeat(let heartbeat): handleHeartbeat(heartbeat, from: sender)
    case .heartbeatResponse(let response): handleHeartbeatResponse(response, from: sender)
    case .voteResponse(let granted): handleVoteResponse(granted, from: sender)
    case .timeoutNow: startCampaign(isTransfer: true)
    case .readIndex(let context): handleReadIndex(context, from: sender)
    case .readIndexResponse(let context, let index): handleReadIndexResponse(context, index)
    case .preVote, .preVoteResponse, .vote: break
    }
  }

  private var followedLeader: MemberID? {
    if case .follower(let follower) = state { follower.leader } else { nil }
  }

  /// Responds to a request from an older term, so that its sender learns the current term and steps down.
  /// Other stale messages are ignored.
  private mutating func respondToStale(_ message: Message, from sender: MemberID) {
    switch message.content {
    case .append, .heartbeat, .committed:
      send(.heartbeatResponse(HeartbeatResponse(agreed: 0, sent: 0, round: 0)), to: sender)
    case .vote:
      send(.voteResponse(granted: false), to: sender)
    case .readIndex(let context):
      send(.readIndexResponse(context: context, index: nil), to: sender)
    case .preVote, .preVoteResponse, .voteResponse, .appendResponse, .heartbeatResponse, .timeoutNow,
      .readIndexResponse:
      break
    }
  }

  /// Any message, even a stale one, shows that the peer is alive and its connection works.
  private mutating func heard(from sender: MemberID) {
    closed.remove(sender)
    guard let at = state.position(of: sender) else { return }
    state.leader?.peers[at].lastHeard = now
    if state.leader?.peers[at].isOpen == false { reopen(at) }
  }
}

extension Message.Content {
  /// Whether only the leader of the message's term sends this kind of message.
  var comesFromLeader: Bool {
    switch self {
    case .append, .committed, .heartbeat, .timeoutNow: true
    case .preVote, .preVoteResponse, .vote, .voteResponse, .appendResponse, .heartbeatResponse, .readIndex,
      .readIndexResponse:
      false
    }
  }
}
