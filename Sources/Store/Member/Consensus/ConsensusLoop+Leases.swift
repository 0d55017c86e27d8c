internal import Failpoints
internal import Keyspace
internal import Logging
internal import Metrics
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import StoreAuthorization
internal import StoreConfiguration
internal import Synchronization

/// Carries out what `Lessor` decides, and brings clients' queries to the leader.
extension ConsensusLoop {
  func promoteLeasesIfReady() {
    guard lessor.beginLoading(as: status, appliedTerm: appliedTerm) else { return }
    Failpoints.reach(.leaderCommitted)
    let term = status.term
    parts.applier.submit(.readLeases { [weak self] in self?.post(.leasesRead($0, term: term)) })
  }

  /// Proposes the revocation of expired leases, and the lease checkpoints (remaining TTLs) that are due.
  func proposeLeaseWork() {
    guard !applyLags else { return }
    // The lessor must know of this turn's revocations too.
    stepGathered()
    let (expired, remaining) = lessor.dueWork(at: now, appliedIndex: appliedIndex)
    for id in expired {
      proposeOwn(.leaseRevoke(id: id))
      parts.metrics.leasesExpired.add()
      Failpoints.reach(.leaseExpired)
    }
    if !remaining.isEmpty { proposeOwn(.leaseCheckpoint(remaining)) }
  }

  /// When `proposeLeaseWork` is next due, or nil if nothing is scheduled. While apply lags it is nil too, and
  /// the leader's next heartbeat checks again.
  var nextLeaseWork: MonotonicTime? { applyLags ? nil : lessor.nextDeadline }

  /// Whether the applier has had work but made no progress for `responseTimeout`.
  ///
  /// Lease work pauses meanwhile, because the timers may be out of date. A client cannot renew a lease that
  /// has a checkpoint in the log, since that renewal waits for an entry to be applied (see
  /// `Lessor.Reply`). Nor does the leader learn which leases have already been revoked.
  private var applyLags: Bool {
    applyQueue.stall(at: eventLoop.now) ?? .zero > LeaseQueries.responseTimeout
  }

  /// Proposes a command on the leader's own behalf, without waiting for the result. The caller proposes it
  /// again if it is lost, or if it is refused because authentication was enabled while it was in flight.
  func proposeOwn(_ command: Command) {
    do {
      let bytes = try encode(command, by: .system)
      proposals.gathered.append(
        Proposal(
          id: newRequestID(),
          payload: CommandEnvelope.encode(origin: MemberID(0), id: 0, command: bytes)))
    } catch {
      parts.onFatal(error)
    }
  }

  // MARK: Queries

  func ask(_ query: PendingLeaseQuery) {
    guard let leader = status.leader, core != nil else {
      leaseQueries.addWaiting(query)
      return
    }
    if leader == myself {
      return serve(query.lease, renews: query.renews, until: query.deadline) { [self] in complete(query, $0) }
    }
    forward(query, id: newRequestID(), to: leader)
  }

  private func forward(_ query: PendingLeaseQuery, id: RequestID, to leader: MemberID) {
    leaseQueries.addForwarded(query, id: id, at: eventLoop.now)
    peers.sendAhead(.leaseQuery(id: id, lease: query.lease, renews: query.renews), to: leader)
  }

  func respondToLeaseQuery(_ lease: LeaseID, id: RequestID, renews: Bool, for peer: MemberID) {
    guard status.role == .leader else { return peers.sendAhead(.leaseResponse(id: id, .notLeader), to: peer) }
    // The follower's deadline is unknown. This is the longest that it gives a request.
    let deadline = eventLoop.now + .seconds(5) + TimeAmount(parts.configuration.timing.longestRoundTrip * 2)
    serve(lease, renews: renews, until: deadline) { [self] in
      peers.sendAhead(.leaseResponse(id: id, $0), to: peer)
      peers.flush()
    }
  }

  /// A renewal takes effect on arrival too, so that the lease does not expire while the leader is being confirmed.
  /// That can only make it expire later.
  private func serve(
    _ lease: LeaseID, renews: Bool, until deadline: NIODeadline,
    respond: @escaping @Sendable (PeerFrame.LeaseResponse) -> Void
  ) {
    if renews { _ = lessor.renew(lease, at: now) }
    confirmed(until: deadline) { [self] result in
      guard case .success = result else { return respond(.notLeader) }
      guard renews else { return respond(lessor.timeToLive(of: lease, at: now)) }
      renew(lease, until: deadline, respond: respond)
    }
  }

  func receivedLeaseResponse(_ id: RequestID, _ response: PeerFrame.LeaseResponse) {
    guard let query = leaseQueries.takeForwarded(id) else { return }
    complete(query, response)
  }

  func sweepLeaseQueries(now: NIODeadline, into completions: inout CompletionBatch) {
    var again = leaseQueries.takeWaiting(at: now)
    for (id, query) in leaseQueries.takeOverdue(at: now) {
      if let leader = status.leader, leader != myself, now < query.deadline,
        !Planted.has(.retryCancelsRenewal)
      {
        forward(query, id: id, to: leader)
      } else {
        again.append(query)
      }
    }
    for query in again {
      if query.deadline <= now {
        let error: RequestError = status.leader == nil ? .noLeader : .timedOut
        completions.add(query.eventLoop) { query.completion(.failure(error)) }
      } else {
        ask(query)
      }
    }
  }

  private func complete(_ query: PendingLeaseQuery, _ response: PeerFrame.LeaseResponse) {
    let result: Result<LeaseTime, RequestError>
    switch response {
    case .time(let remaining, let granted):
      result = .success(LeaseTime(remaining: remaining, granted: granted))
    case .notFound: result = .failure(.keyspace(.leaseNotFound))
    case .notLeader where hasStopped: result = .failure(.stopping)
    case .notLeader: return leaseQueries.addRefused(query, at: eventLoop.now)
    }
    query.eventLoop.execute { query.completion(result) }
  }

  /// Runs `body` on this loop after a ReadIndex round has confirmed the leader (§6.4 of the thesis). A
  /// deposed leader must not promise a lease more time than its successor will give it.
  func confirmed(
    until deadline: NIODeadline, _ body: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    inbox.withLock { $0.countOwnRead() }
    reads.queued.append(PendingRead(deadline: deadline, eventLoop: eventLoop, isOwn: true, completion: body))
  }

  /// `respond` is called on this loop.
  private func renew(
    _ id: LeaseID, until deadline: NIODeadline, respond: @escaping @Sendable (PeerFrame.LeaseResponse) -> Void
  ) {
    let finish: @Sendable (PeerFrame.LeaseResponse) -> Void = { [metrics = parts.metrics] response in
      if case .time = response { metrics.leasesRenewed.add() }
      respond(response)
    }
    switch lessor.renew(id, at: now) {
    case .now(let response): finish(response)
    case .afterClearing(let renewal):
      propose(.leaseCheckpoint([LeaseRemaining(id: id, seconds: 0)]), by: .system, until: deadline) {
        [self] in
        guard case .success(let outcome) = $0, case .success = outcome.result else {
          return finish(.notLeader)
        }
        finish(lessor.cleared(renewal))
      }
    }
  }
}
