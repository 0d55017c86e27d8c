internal import Auth
internal import Configuration
internal import Failpoints
internal import Keyspace
internal import Logging
internal import Metrics
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import Synchronization

struct PendingLeaseQuery: Sendable {
  var lease: LeaseID
  var renews: Bool
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<LeaseTime, RequestError>) -> Void
}

/// The lease timers, which run only on the leader, and the lease queries that are in flight.
struct LeaseManager {
  /// A query that the leader has not responded to within this time is sent again. It keeps its ID, so that
  /// the response to any attempt counts.
  static let responseTimeout = TimeAmount.milliseconds(500)

  var clock = LeaseClock()
  /// The last term in which the apply thread was asked for the stored leases.
  var requestedTerm: Term = 0
  var asked: [RequestID: (query: PendingLeaseQuery, at: NIODeadline)] = [:]
  var waiting: [PendingLeaseQuery] = []

  var nextDeadline: MonotonicTime? {
    clock.nextDeadline.map { MonotonicTime(nanoseconds: $0 &* 1_000_000) }
  }

  mutating func promote(
    _ stored: [StoredLease], term: Term, status: Status, now: MonotonicTime, electionTimeout: UInt64
  ) {
    guard status.role == .leader, status.term == term else { return }
    clock.promote(at: now.millisecondsUp, leases: stored, extension: electionTimeout / 1_000_000)
  }

  var isWaiting: Bool { !asked.isEmpty || !waiting.isEmpty }

  /// Removes and returns all queries that have no response yet.
  mutating func takeQuestions() -> [PendingLeaseQuery] {
    defer {
      asked = [:]
      waiting = []
    }
    return asked.values.map(\.query) + waiting
  }

  mutating func demote() {
    clock.demote()
  }
}

extension MonotonicTime {
  /// A lease's start is rounded up and the time that expires it is rounded down, so that no lease expires
  /// early (LeaseNeverEarly).
  var millisecondsUp: UInt64 { (nanoseconds + 999_999) / 1_000_000 }
  var milliseconds: UInt64 { nanoseconds / 1_000_000 }
}

extension ConsensusLoop {
  private static let revocationsAtOnce = 256

  /// Starts the lease timers on a new leader. It waits until an entry of its own term is applied, because
  /// then all earlier entries are too, and the keyspace holds every lease.
  func promoteLeasesIfReady() {
    guard status.role == .leader, appliedTerm == status.term, leases.requestedTerm != status.term else {
      return
    }
    leases.requestedTerm = status.term
    Failpoints.reach(.leaderCommitted)
    let term = status.term
    parts.applier.submit(.readLeases { [weak self] in self?.post(.leasesRead($0, term: term)) })
  }

  /// Proposes the revocation of expired leases, and the lease checkpoints (remaining TTLs) that are due.
  func proposeLeaseWork() {
    guard leases.clock.isLeading, !applyLags else { return }
    let now = now.milliseconds
    for id in leases.clock.expired(at: now, limit: Self.revocationsAtOnce) {
      proposeOwn(.leaseRevoke(id: id))
      parts.metrics.leasesExpired.add()
      Failpoints.reach(.leaseExpired)
    }
    let remaining = leases.clock.checkpoints(at: now)
    if !remaining.isEmpty { proposeOwn(.leaseCheckpoint(remaining)) }
  }

  /// When `proposeLeaseWork` is next due, or nil if nothing is scheduled. While apply lags it is nil too, and
  /// the leader's next heartbeat checks again.
  var nextLeaseWork: MonotonicTime? { applyLags ? nil : leases.nextDeadline }

  /// Whether the applier has had work but made no progress for `responseTimeout`.
  ///
  /// Lease work pauses meanwhile, because the timers may be out of date. A client cannot renew a lease that
  /// has a checkpoint in the log, since that renewal waits for an entry to be applied (see
  /// `clearCheckpoint`). Nor does the leader learn which leases have already been revoked.
  private var applyLags: Bool {
    applyQueue.stall(at: eventLoop.now) ?? .zero > LeaseManager.responseTimeout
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
      leases.waiting.append(query)
      return
    }
    if leader == myself {
      return serve(query.lease, renews: query.renews, until: query.deadline) { [self] in complete(query, $0) }
    }
    forward(query, id: newRequestID(), to: leader)
  }

  private func forward(_ query: PendingLeaseQuery, id: RequestID, to leader: MemberID) {
    leases.asked[id] = (query, eventLoop.now)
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
    if renews { _ = leases.clock.renewed(lease, at: now.millisecondsUp) }
    confirmed(until: deadline) { [self] result in
      guard case .success = result else { return respond(.notLeader) }
      lookUp(lease, renews: renews, until: deadline, respond: respond)
    }
  }

  func receivedLeaseResponse(_ id: RequestID, _ response: PeerFrame.LeaseResponse) {
    guard let (query, _) = leases.asked.removeValue(forKey: id) else { return }
    complete(query, response)
  }

  func sweepLeaseQueries(now: NIODeadline, into completions: inout CompletionBatch) {
    var again = leases.waiting
    leases.waiting = []
    for (id, asked) in leases.asked where now - asked.at > LeaseManager.responseTimeout {
      if let leader = status.leader, leader != myself, now < asked.query.deadline,
        !Planted.has(.retryCancelsRenewal)
      {
        forward(asked.query, id: id, to: leader)
      } else {
        leases.asked[id] = nil
        again.append(asked.query)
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
    case .notLeader:
      leases.waiting.append(query)
      return
    }
    query.eventLoop.execute { query.completion(result) }
  }

  /// Runs `body` on this loop after a ReadIndex round has confirmed the leader (§6.4 of the thesis). A
  /// deposed leader must not promise a lease more time than its successor will give it.
  func confirmed(
    until deadline: NIODeadline, _ body: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    inbox.withLock { $0.countOwnRead() }
    reads.queued.append(PendingRead(deadline: deadline, eventLoop: eventLoop, completion: body))
  }

  /// `respond` is called on this loop.
  private func lookUp(
    _ id: LeaseID, renews: Bool, until deadline: NIODeadline,
    respond: @escaping @Sendable (PeerFrame.LeaseResponse) -> Void
  ) {
    guard status.role == .leader, leases.clock.isLeading else { return respond(.notLeader) }
    if !renews {
      guard let time = leases.clock.remaining(id, at: now.milliseconds) else { return respond(.notFound) }
      return respond(.time(remaining: time.remaining, granted: time.granted))
    }
    let renewal = leases.clock.renewed(id, at: now.millisecondsUp)
    if case .renewed = renewal { parts.metrics.leasesRenewed.add() }
    switch renewal {
    case .renewed(let ttl, clearsCheckpoint: false): respond(.time(remaining: ttl, granted: ttl))
    case .renewed(let ttl, clearsCheckpoint: true):
      clearCheckpoint(of: id, ttl: ttl, until: deadline, respond: respond)
    case .expired, .notFound: respond(.notFound)
    case .notLeading: respond(.notLeader)
    }
  }

  /// Resets the lease's checkpoint before responding to a renewal. The log records less remaining time than
  /// the renewal promises, so a new leader would otherwise expire the lease too early.
  private func clearCheckpoint(
    of id: LeaseID, ttl: Int64, until deadline: NIODeadline,
    respond: @escaping @Sendable (PeerFrame.LeaseResponse) -> Void
  ) {
    let command: [UInt8]
    do {
      command = try CommandCodec.encode(.leaseCheckpoint([LeaseRemaining(id: id, seconds: 0)]))
    } catch {
      return parts.onFatal(error)
    }
    let refusal = submit(
      PendingProposal(
        command: command, deadline: deadline, eventLoop: eventLoop,
        completion: { result in
          switch result {
          case .success: respond(.time(remaining: ttl, granted: ttl))
          case .failure: respond(.notLeader)
          }
        }))
    if refusal != nil { respond(.notLeader) }
  }
}
