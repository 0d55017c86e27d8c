// Linearizable reads by ReadIndex (§6.4 of the thesis).
//
// The leader notes its commit index, and confirms with a round of heartbeats that it still leads. The read
// may then be served by any member that has applied that index. A follower asks the leader for the index.

internal import PlantedBugs

extension Raft {
  mutating func read(_ requests: [RequestID]) {
    guard !requests.isEmpty else { return }
    switch state {
    case .leader:
      state.leader?.reads.waiting.append(contentsOf: requests.map { .local($0) })
    case .follower where Planted.has(.readsOwnCommitAtFollower):
      outputs.append(.readReady(requests, at: committed))
    case .follower(let follower) where follower.leader != nil:
      state.follower?.reads.queued.append(contentsOf: requests)
    case .follower, .preCandidate, .candidate:
      outputs.append(.readRefused(requests, .notLeader(leader: nil, term: hardState.term)))
    }
  }

  // MARK: Leading

  /// A request of this term was sent after its reads began, so it proves what a response to a heartbeat would:
  /// that the follower had voted in no later term by then. If the two members are a quorum, as in a cluster of
  /// three, no other leader can have been elected before the reads, and they need no round. The thesis does not
  /// have this shortcut.
  mutating func handleReadIndex(_ context: UInt64, from sender: MemberID) {
    guard case .leader = state else {
      return send(.readIndexResponse(context: context, index: nil), to: sender)
    }
    guard log.membership.contains(sender) else { return }
    if knowsCommitIndex, log.membership.hasQuorum(where: { $0 == id || $0 == sender }) {
      return send(.readIndexResponse(context: context, index: committed), to: sender)
    }
    let reader = Reader.forwarded(from: sender, context: context)
    if state.leader?.reads.waiting.contains(reader) == false { state.leader?.reads.waiting.append(reader) }
  }

  /// A new leader does not know which entries are committed until it has committed one of its own term.
  private var knowsCommitIndex: Bool {
    guard case .leader(let leader) = state else { return false }
    return committed >= leader.termStart || Planted.has(.readsBeforeOwnCommit)
  }

  /// Starts a round of heartbeats for all waiting reads, unless one is in progress.
  mutating func startReadRound() {
    guard case .leader(let leader) = state, leader.reads.current == nil, !leader.reads.waiting.isEmpty,
      knowsCommitIndex
    else { return }
    lastRound += 1
    state.leader?.reads.current = ReadRounds.Round(
      id: lastRound, index: committed, readers: leader.reads.waiting)
    state.leader?.reads.waiting = []
    if isSoleVoter || Planted.has(.readsWithoutQuorum) { finishReadRound() } else { sendHeartbeats() }
  }

  mutating func finishReadRound() {
    guard case .leader(let leader) = state, let round = leader.reads.current else { return }
    let isConfirmed = log.membership.hasQuorum { member in
      if member == id || Planted.has(.readsWithoutQuorum) { return true }
      return leader.position(of: member).map { leader.peers[$0].round >= round.id } ?? false
    }
    guard isConfirmed else { return }
    state.leader?.reads.current = nil
    var local: [RequestID] = []
    for reader in round.readers {
      switch reader {
      case .local(let request): local.append(request)
      case .forwarded(let member, let context):
        send(.readIndexResponse(context: context, index: round.index), to: member)
      }
    }
    if !local.isEmpty { outputs.append(.readReady(local, at: round.index)) }
  }

  mutating func refuseReads(of role: Leader) {
    var local: [RequestID] = []
    for reader in (role.reads.current?.readers ?? []) + role.reads.waiting {
      switch reader {
      case .local(let request): local.append(request)
      case .forwarded(let member, let context):
        send(.readIndexResponse(context: context, index: nil), to: member)
      }
    }
    if !local.isEmpty {
      outputs.append(.readRefused(local, .notLeader(leader: nil, term: hardState.term)))
    }
  }

  // MARK: Following

  /// Forwards the reads that were queued while the last request was in flight. A context is never reused, so
  /// a delayed response cannot be mistaken for that to a later request.
  mutating func forwardReads() {
    guard hasQueuedReads, case .follower(let follower) = state, let leader = follower.leader,
      follower.reads.underWay == nil
    else { return }
    lastContext += 1
    state.follower?.reads = ForwardedReads(
      underWay: ForwardedReads.Batch(
        context: lastContext, requests: follower.reads.queued,
        retryAt: now.advanced(by: timeout.patience(at: now) / 2)))
    send(.readIndex(context: lastContext), to: leader)
  }

  /// Every turn asks. Unlike a mutating function, this need not copy the follower's state.
  private var hasQueuedReads: Bool {
    if case .follower(let follower) = state { !follower.reads.queued.isEmpty } else { false }
  }

  /// Repeats the request, in case it or its response was lost. It keeps its context, so the first response counts
  /// however long it takes. That is safe because every attempt was sent after all reads of the batch began.
  mutating func retryForwardedReads() {
    guard case .follower(let follower) = state, let leader = follower.leader,
      var batch = follower.reads.underWay,
      now >= batch.retryAt
    else { return }
    if Planted.has(.retryCancelsRead) {
      state.follower?.reads = ForwardedReads(queued: batch.requests + follower.reads.queued)
      return
    }
    batch.retryAt = now.advanced(by: timeout.patience(at: now) / 2)
    state.follower?.reads.underWay = batch
    send(.readIndex(context: batch.context), to: leader)
  }

  mutating func handleReadIndexResponse(_ context: UInt64, _ index: LogIndex?) {
    guard case .follower(let follower) = state, let batch = follower.reads.underWay, batch.context == context
    else { return }
    state.follower?.reads.underWay = nil
    // A read index is always that of an entry of the leader's own term.
    if let index, checkHistory(has: LogPosition(index: index, term: hardState.term)) {
      outputs.append(.readReady(batch.requests, at: index))
    } else {
      outputs.append(.readRefused(batch.requests, .notLeader(leader: nil, term: hardState.term)))
    }
  }
}
