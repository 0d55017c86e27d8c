internal import Failpoints
internal import Keyspace
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import StoreAuthorization

/// Brings clients' lease queries to the leader. On the leader it serves them from the `Lessor`, and expires leases.
///
/// Invariant: a query is answered only after a read that began after it has confirmed the leader (§6.4 of the thesis). A
/// deposed leader must not promise a lease more time than its successor will give it.
struct LeaseService {
  /// A query at the leader.
  struct Request {
    enum Origin {
      case client(PendingLeaseQuery)
      case peer(MemberID, RequestID)
    }

    var lease: LeaseID
    var renews: Bool
    var deadline: NIODeadline
    var origin: Origin
  }

  private var lessor: Lessor
  private var queries = LeaseQueries()
  /// The renewals that wait for their checkpoint to be cleared. See `Lessor.Reply`.
  private var clearing: [RequestID: (request: Request, renewal: Lessor.Renewal)] = [:]
  /// A follower's deadline is unknown. This is the longest that it gives a request.
  private let peerTimeout: TimeAmount
  private(set) var isCheckDue = false

  init(timing: LeaseTiming, longestRoundTrip: TimeAmount) {
    lessor = Lessor(timing: timing)
    peerTimeout = .seconds(5) + longestRoundTrip * 2
  }

  var isEmpty: Bool { queries.isEmpty }

  // MARK: The leader's timers

  mutating func applied(_ changes: [LeaseChange], at now: NIODeadline, _ context: inout RequestContext) {
    for change in changes { lessor.apply(change, at: MonotonicTime(now)) }
    guard lessor.beginLoading(as: context.status, appliedTerm: context.applied.term) else { return }
    Failpoints.reach(.leaderCommitted)
    context.outputs.append(.readLeases(context.status.term))
  }

  mutating func loaded(_ stored: [StoredLease], term: Term, electionTimeout: UInt64, at now: NIODeadline) {
    lessor.loaded(stored, term: term, at: MonotonicTime(now), electionTimeout: electionTimeout)
  }

  mutating func demote() { lessor.demote() }

  func admitsRevocation(of id: LeaseID) -> Bool { lessor.admitsRevocation(of: id) }

  mutating func recordRevocation(of id: LeaseID, upTo index: LogIndex) {
    lessor.recordRevocation(of: id, upTo: index)
  }

  /// While the applier lags there is no deadline, and the leader's next heartbeat checks again.
  @inline(__always)
  func nextDeadline(applyStall: () -> TimeAmount?) -> MonotonicTime? {
    guard let deadline = lessor.nextDeadline, !Self.lags(applyStall()) else { return nil }
    return deadline
  }

  mutating func timerFired(applyStall: TimeAmount?) {
    isCheckDue = !Self.lags(applyStall)
  }

  /// Returns the revocations of expired leases, and the lease checkpoints (remaining TTLs) that are due.
  mutating func takeDueWork(at now: NIODeadline, _ context: inout RequestContext) -> [Command] {
    guard exchange(&isCheckDue, with: false) else { return [] }
    let (expired, remaining) = lessor.dueWork(at: MonotonicTime(now), appliedIndex: context.applied.index)
    for _ in expired { Failpoints.reach(.leaseExpired) }
    if !expired.isEmpty { context.outputs.append(.countLeases(renewed: 0, expired: UInt64(expired.count))) }
    return expired.map { .leaseRevoke(id: $0) } + (remaining.isEmpty ? [] : [.leaseCheckpoint(remaining)])
  }

  /// Lease work pauses while the applier makes no progress, because the timers may be out of date. A client cannot renew
  /// a lease that has a checkpoint in the log, since that renewal waits for an entry to be applied. Nor does the leader
  /// learn which leases have already been revoked.
  private static func lags(_ applyStall: TimeAmount?) -> Bool {
    applyStall ?? .zero > LeaseQueries.responseTimeout
  }

  // MARK: This member's clients

  mutating func ask(
    _ query: PendingLeaseQuery, at now: NIODeadline, _ reads: inout PendingReads,
    _ context: inout RequestContext
  ) {
    guard let leader = context.status.leader else { return queries.addWaiting(query) }
    guard leader == context.myself else {
      return forward(query, id: context.newID(), to: leader, at: now, &context)
    }
    let request = Request(
      lease: query.lease, renews: query.renews, deadline: query.deadline, origin: .client(query))
    serve(request, at: now, &reads)
  }

  private mutating func forward(
    _ query: PendingLeaseQuery, id: RequestID, to leader: MemberID, at now: NIODeadline,
    _ context: inout RequestContext
  ) {
    queries.addForwarded(query, id: id, at: now)
    context.outputs.append(
      .sendAhead(.leaseQuery(id: id, lease: query.lease, renews: query.renews), to: leader))
  }

  mutating func received(
    _ response: PeerFrame.LeaseResponse, id: RequestID, at now: NIODeadline, _ context: inout RequestContext
  ) {
    guard let query = queries.takeForwarded(id) else { return }
    respond(response, to: .client(query), at: now, &context)
  }

  /// Fails the queries whose deadline has passed, and sends again those that were refused or have no response.
  mutating func expire(at now: NIODeadline, _ reads: inout PendingReads, _ context: inout RequestContext) {
    var again = queries.takeWaiting(at: now)
    for (id, query) in queries.takeOverdue(at: now) {
      if let leader = context.status.leader, leader != context.myself, now < query.deadline,
        !Planted.has(.retryCancelsRenewal)
      {
        forward(query, id: id, to: leader, at: now, &context)
      } else {
        again.append(query)
      }
    }
    for query in again {
      if query.deadline <= now {
        context.responses.append(.leaseQuery(query, .failure(context.timeoutError)))
      } else {
        ask(query, at: now, &reads, &context)
      }
    }
  }

  mutating func failAll(_ error: RequestError, includingOwn: Bool, _ context: inout RequestContext) {
    for id in includingOwn ? clearing.keys.sorted() : [] {
      checkpointCleared(id, succeeded: false, at: .distantPast, &context)
    }
    context.responses += queries.takeAll().map { .leaseQuery($0, .failure(error)) }
  }

  // MARK: Serving

  mutating func serve(
    _ lease: LeaseID, id: RequestID, renews: Bool, for peer: MemberID, at now: NIODeadline,
    _ reads: inout PendingReads, _ context: inout RequestContext
  ) {
    guard context.status.role == .leader else {
      return respond(.notLeader, to: .peer(peer, id), at: now, &context)
    }
    serve(
      Request(lease: lease, renews: renews, deadline: now + peerTimeout, origin: .peer(peer, id)), at: now,
      &reads)
  }

  /// A renewal takes effect on arrival too, so that the lease does not expire while the leader is being confirmed.
  /// That can only make it expire later.
  private mutating func serve(_ request: Request, at now: NIODeadline, _ reads: inout PendingReads) {
    if request.renews { _ = lessor.renew(request.lease, at: MonotonicTime(now)) }
    reads.add(OwnRead(deadline: request.deadline, purpose: .lease(request)))
  }

  mutating func readEnded(
    _ request: Request, succeeded: Bool, at now: NIODeadline, _ context: inout RequestContext
  ) {
    guard succeeded else { return finish(request, with: .notLeader, at: now, &context) }
    let time = MonotonicTime(now)
    switch request.renews
      ? lessor.renew(request.lease, at: time) : .now(lessor.timeToLive(of: request.lease, at: time))
    {
    case .now(let response): finish(request, with: response, at: now, &context)
    case .afterClearing(let renewal):
      let (id, command) = (
        context.newID(), Command.leaseCheckpoint([LeaseRemaining(id: request.lease, seconds: 0)])
      )
      clearing[id] = (request, renewal)
      context.outputs.append(.propose(command, by: .system, until: request.deadline, .renewal(id)))
    }
  }

  mutating func checkpointCleared(
    _ id: RequestID, succeeded: Bool, at now: NIODeadline, _ context: inout RequestContext
  ) {
    guard let (request, renewal) = clearing.removeValue(forKey: id) else { return }
    finish(request, with: succeeded ? lessor.cleared(renewal) : .notLeader, at: now, &context)
  }

  private mutating func finish(
    _ request: Request, with response: PeerFrame.LeaseResponse, at now: NIODeadline,
    _ context: inout RequestContext
  ) {
    if request.renews, case .time = response { context.outputs.append(.countLeases(renewed: 1, expired: 0)) }
    respond(response, to: request.origin, at: now, &context)
  }

  private mutating func respond(
    _ response: PeerFrame.LeaseResponse, to origin: Request.Origin, at now: NIODeadline,
    _ context: inout RequestContext
  ) {
    switch (origin, response) {
    case (.peer(let peer, let id), _):
      context.outputs.append(.sendAhead(.leaseResponse(id: id, response), to: peer))
    case (.client(let query), .time(let remaining, let granted)):
      context.responses.append(
        .leaseQuery(query, .success(LeaseTime(remaining: remaining, granted: granted))))
    case (.client(let query), .notFound):
      context.responses.append(.leaseQuery(query, .failure(.keyspace(.leaseNotFound))))
    case (.client(let query), .notLeader): queries.addRefused(query, at: now)
    }
  }
}
