internal import Bytes
internal import Failpoints
internal import Keyspace
internal import Logging
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import StoreAuthorization
internal import StoreConfiguration
internal import Synchronization

/// Gets commands into the log. A leader proposes them and a follower forwards them. While no leader is known,
/// they wait.
extension ConsensusLoop {
  /// Submits a command from any thread. Returns an error if it is refused at once.
  func submit(_ proposal: PendingProposal) -> RequestError? {
    let limit = parts.configuration.limits.maxRequestBytes + (64 << 10)
    guard proposal.size <= limit else { return .tooLarge(bytes: proposal.size, limit: limit) }
    switch inbox.withLock({ $0.add(proposal) }) {
    case .failure(let refusal): return refusal
    case .success(let action):
      perform(action, for: proposal.eventLoop)
      return nil
    }
  }

  /// Proposes a command from the loop itself. `completion` runs on the loop.
  func propose(
    _ command: Command, by caller: Caller, until deadline: NIODeadline,
    completion: @escaping @Sendable (Result<CommandOutcome, RequestError>) -> Void
  ) {
    let refusal: RequestError?
    do {
      refusal = submit(
        PendingProposal(
          command: try encode(command, by: caller), deadline: deadline, eventLoop: eventLoop,
          completion: completion, isOwn: true))
    } catch {
      refusal = .keyspace(error)
    }
    if let refusal { eventLoop.execute { completion(.failure(refusal)) } }
  }

  /// Without authentication the caller is left out, so that the previous release can decode the command.
  func encode(_ command: Command, by caller: Caller) throws(KeyspaceError) -> [UInt8] {
    try CommandCodec.encode(parts.keyspace.isAuthEnabled ? .asUser(caller, command) : command)
  }

  /// Must be called for every accepted command when it completes, on the loop or the apply thread.
  func release(proposals count: Int, bytes: Int) {
    inbox.withLock { $0.complete(proposals: count, bytes: bytes) }
  }

  func propose(_ batch: [PendingProposal]) {
    // This asks Raft itself, because `status` may lag within a turn and an attempt must record its entry's
    // term.
    guard let now = core?.status, let leader = now.leader else {
      proposals.waiting.append(contentsOf: batch)
      return
    }
    let (term, myself) = (now.term, myself)
    let link = leader == myself ? nil : link(to: leader)
    guard leader == myself || link != nil else {
      proposals.waiting.append(contentsOf: batch)
      return
    }
    let first = nextRequestID + 1
    nextRequestID += RequestID(batch.count)
    parts.pending.add(batch, from: first, term: term)
    for (id, proposal) in zip(first..., batch) {
      let command = SharedBytes(proposal.command)
      if let link {
        // A closed link drops the frame. `resendForwarded` sends it again when the link opens.
        link.send(.forward(term: term, id: id, payload: command))
        Failpoints.reach(.forwardSent)
      } else {
        proposals.gathered.append(
          Proposal(id: id, payload: CommandEnvelope.encode(origin: myself, id: id, shared: command))
        )
      }
    }
  }

  /// Passes this turn's proposals to Raft, except those that must wait for an earlier entry to be applied.
  func stepGathered() {
    guard !proposals.gathered.isEmpty, let core else { return }
    var gathered = proposals.takeGathered()
    var revoked: [LeaseID] = []
    let term = core.status.term
    gathered.removeAll { proposal in
      let command = CommandHeader(proposal.payload, from: CommandEnvelope.headerLength)
      guard proposals.levelGate.admits(command, in: term, applied: appliedLevel),
        command.revokedLease.map({ lessor.admitsRevocation(of: $0) }) ?? true
      else {
        refused(proposal.id, .notReady)
        return true
      }
      if let lease = command.revokedLease { revoked.append(lease) }
      return false
    }
    step(.propose(gathered))
    let last = core.read { $0.lastIndex }
    proposals.levelGate.appended(through: last)
    for lease in revoked { lessor.recordRevocation(of: lease, upTo: last) }
  }

  /// The level is read last, so that it is at least as new as the position.
  private func appliedLevel() -> (position: LogPosition, level: FeatureLevel) {
    let position = parts.keyspace.position
    return (
      LogPosition(index: position.appliedIndex, term: position.appliedTerm), parts.keyspace.system.level
    )
  }

  /// Accepts a command that a follower forwarded. It is appended at most once, and only in `term`.
  func takeForwarded(_ payload: SharedBytes, id: RequestID, term: Term, from peer: MemberID) {
    guard let now = core?.status, now.role == .leader, now.term == term else {
      // No refusal is needed: the sender retries once it applies an entry of the new term.
      return
    }
    if proposals.isDuplicate(id, term: term, from: peer), !Planted.has(.takesForwardsTwice) { return }
    proposals.lastForwarded[peer] = (term, id)
    let local = newRequestID()
    proposals.forwarded[local] = (peer, id)
    Failpoints.reach(.forwardTaken)
    proposals.gathered.append(
      Proposal(id: local, payload: CommandEnvelope.encode(origin: peer, id: id, shared: payload)))
  }

  /// Resends the pending proposals over a new connection to the same leader, which drops any duplicates.
  func resendForwarded(to leader: MemberID) {
    guard status.leader == leader, leader != myself, let link = link(to: leader) else { return }
    for (id, command) in parts.pending.payloads(of: status.term) {
      link.send(.forward(term: status.term, id: id, payload: SharedBytes(command)))
    }
  }

  func refused(_ id: RequestID, _ refusal: ProposalRefusal) {
    if let (origin, theirs) = proposals.forwarded.removeValue(forKey: id) {
      link(to: origin)?.send(.forwardRefused(id: theirs, isOverload: refusal == .overloaded))
      return
    }
    guard let proposal = parts.pending.take(id) else { return }
    switch refusal {
    case .notLeader, .transferring, .notReady: retryLater(proposal)
    case .overloaded, .invalid: fail(proposal, .overloaded)
    case .tooLarge(let bytes, let limit): fail(proposal, .tooLarge(bytes: bytes, limit: limit))
    }
  }

  func forwardRefused(_ id: RequestID, isOverload: Bool) {
    guard let proposal = parts.pending.take(id) else { return }
    if isOverload { fail(proposal, .overloaded) } else { retryLater(proposal) }
  }

  /// After a downgrade, every leader would refuse a command of the new format until the client's timeout.
  private func retryLater(_ proposal: PendingProposal) {
    if CommandHeader(proposal.command).needsLevel2, parts.keyspace.system.isDowngrading {
      fail(proposal, .keyspace(.levelTooLow))
    } else {
      proposals.waiting.append(proposal)
    }
  }

  func retryWaiting() {
    guard status.leader != nil, !proposals.waiting.isEmpty else { return }
    propose(proposals.takeWaiting())
  }

  /// Retries the proposals of earlier terms. Once an entry of `term` is applied, they can no longer commit.
  func retryVoid(before term: Term) {
    // `LevelGate` has refused some of those that wait for want of this very entry.
    defer { retryWaiting() }
    let void = parts.pending.takeVoid(before: term)
    guard !void.isEmpty else { return }
    logger.info(
      "retrying proposals lost in a leader change",
      metadata: MemberEvent.proposalsRetried.metadata(["count": "\(void.count)"]))
    proposals.waiting.append(
      contentsOf: void.map {
        var proposal = $0
        proposal.sawLeaderLost = true
        return proposal
      })
  }

  func fail(_ proposal: PendingProposal, _ error: RequestError) {
    var completions = CompletionBatch()
    fail(proposal, error, into: &completions)
    completions.dispatch()
  }

  func fail(_ proposal: PendingProposal, _ error: RequestError, into completions: inout CompletionBatch) {
    proposals.failedCount += 1
    release(proposals: 1, bytes: proposal.size)
    proposal.fail(error, into: &completions)
  }

  func newRequestID() -> RequestID {
    nextRequestID += 1
    return nextRequestID
  }

  /// Fails the requests whose deadline has passed, and retries those that wait for a leader.
  func sweep() {
    takeInbox()
    let now = eventLoop.now
    var completions = CompletionBatch()
    for proposal in parts.pending.takeExpired(now: now) {
      fail(proposal, proposal.sawLeaderLost ? .timedOutLeaderLost : .timedOut, into: &completions)
    }
    for proposal in proposals.takeWaiting(where: { $0.deadline <= now }) {
      let error: RequestError =
        proposal.sawLeaderLost ? .timedOutLeaderLost : status.leader == nil ? .noLeader : .timedOut
      fail(proposal, error, into: &completions)
    }
    sweepReads(now: now, into: &completions)
    sweepLeaseQueries(now: now, into: &completions)
    sweepTransfers(now: now, into: &completions)
    completions.dispatch()
    settleWaiters()
    retryWaiting()
    endTurn()
  }
}

extension Array {
  /// Returns the matching elements and the others, both in their original order.
  func partitioned(by matches: (Element) -> Bool) -> (matching: [Element], rest: [Element]) {
    var matching: [Element] = []
    var rest: [Element] = []
    for element in self {
      if matches(element) { matching.append(element) } else { rest.append(element) }
    }
    return (matching, rest)
  }
}
