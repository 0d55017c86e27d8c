internal import Bytes
internal import Keyspace
internal import Logging
internal import NIOCore
internal import Raft
internal import StoreAuthorization

/// All requests that wait on the consensus loop: proposals, reads, lease queries, transfers of leadership and changes of
/// members. Each kind has its own type. This one passes events to them, and the results of one kind to another.
///
/// For example, a renewal at the leader first needs a read, and then perhaps a proposal. `LeaseService` starts each with
/// an `OwnRead` or a `Ticket`, and gets it back from here when that has ended.
///
/// Invariants: a request that was added gets exactly one response, from here or from the applier. `feed` steps Raft only
/// while its status is the one that this value was last told, so every attempt records the term of its entry.
struct ClientRequests {
  enum Output {
    /// Send the commands to the leader. A closed link drops them, and they come again when it has opened.
    case forward([(id: RequestID, command: [UInt8])], term: Term, to: MemberID)
    case send(PeerFrame, to: MemberID)
    /// Send a frame whose order does not matter, over the control lane if necessary.
    case sendAhead(PeerFrame, to: MemberID)
    case step(Input)
    /// Submit a command as a client would, and report its end to `proposalEnded` if it has a ticket.
    case propose(Command, by: Caller, until: NIODeadline, Ticket?)
    /// Submit a client's proposal that has waited for the level.
    case submit(PendingProposal)
    /// Read the stored leases behind the entries that the applier has, and pass them to `leasesRead`.
    case readLeases(Term)
    case countLeases(renewed: UInt64, expired: UInt64)
    /// The keyspace may be served from now on. See `ServiceStart`.
    case startService
    case log(LogLine)
    case fail(any Error)
  }

  /// Identifies what waits for one of the member's own proposals.
  enum Ticket: Hashable, Sendable {
    case renewal(RequestID)
    case memberChange(RequestID)
  }

  /// The interval between two calls of `expire`, while `isWaiting`.
  static let sweepInterval = TimeAmount.milliseconds(20)

  private var context: RequestContext
  private var proposals: Proposals
  private var reads = PendingReads()
  private var leases: LeaseService
  private var transfers = LeadershipTransfers()
  private var changes = MemberChanges()

  init(_ context: RequestContext, pending: PendingProposals, leases: LeaseService) {
    self.context = context
    proposals = Proposals(pending: pending)
    self.leases = leases
  }

  // MARK: Requests

  mutating func add(_ batch: [PendingProposal]) { proposals.add(batch, &context) }

  /// Holds a command back until the level is `.v2`. The previous release could not even decode it to refuse it.
  mutating func add(needingLevel2 proposal: PendingProposal, at now: NIODeadline) {
    proposals.hold(proposal, at: now, &context)
  }

  mutating func add(_ batch: [PendingRead]) { reads.add(batch, &context) }

  mutating func add(_ query: PendingLeaseQuery, at now: NIODeadline) {
    leases.ask(query, at: now, &reads, &context)
  }

  /// `membership` is the one in force in Raft.
  mutating func add(_ transfer: PendingTransfer, under membership: Membership) {
    transfers.start(transfer, under: membership, &context)
  }

  mutating func add(_ change: PendingMemberChange) { changes.start(change, &reads, &context) }

  /// Proposes a command on the member's own behalf. The caller observes its effect, and proposes it again if necessary.
  mutating func proposeAsSystem(_ command: Command, at now: NIODeadline) {
    guard command.requiredLevel <= context.level else { return }
    context.outputs.append(.propose(command, by: .system, until: now + .seconds(2), nil))
  }

  /// The same, but a leader appends it in this turn.
  mutating func proposeHousekeeping(_ command: Command, at now: NIODeadline) {
    if context.status.role == .leader {
      proposals.appendOwn(command, &context)
    } else {
      proposeAsSystem(command, at: now)
    }
  }

  // MARK: Peers

  /// `status` is Raft's present one, or nil before Raft has started.
  mutating func received(
    forward payload: SharedBytes, id: RequestID, term: Term, from peer: MemberID, as status: Status?
  ) {
    proposals.takeForwarded(payload, id: id, term: term, from: peer, as: status, &context)
  }

  mutating func forwardRefused(_ id: RequestID, isOverload: Bool) {
    proposals.forwardRefused(id, isOverload: isOverload, &context)
  }

  mutating func received(
    leaseQuery lease: LeaseID, id: RequestID, renews: Bool, from peer: MemberID, at now: NIODeadline
  ) {
    leases.serve(lease, id: id, renews: renews, for: peer, at: now, &reads, &context)
  }

  mutating func received(_ response: PeerFrame.LeaseResponse, id: RequestID, at now: NIODeadline) {
    leases.received(response, id: id, at: now, &context)
  }

  mutating func linkOpened(to peer: MemberID) {
    proposals.resend(to: peer, &context)
    proposals.retryWaiting(&context)
  }

  /// Request IDs start afresh in a new process.
  mutating func peerRestarted(_ peer: MemberID) { proposals.forget(peer) }

  // MARK: Raft

  /// Whether `feed` may have something to do.
  var hasInput: Bool {
    @inline(__always) get { proposals.hasInput || leases.isCheckDue || reads.needsRound }
  }

  /// Steps this turn's proposals, which then share a write and a message, and the next round of reads.
  mutating func feed(_ raft: inout Raft, at now: NIODeadline, isConnected: (MemberID) -> Bool) {
    guard raft.status == context.status else { return }
    proposals.dispatch(isConnected: isConnected, &context)
    proposals.step(&raft, &leases, at: now, &context)
    // The lessor had to know of this turn's revocations first.
    for command in leases.takeDueWork(at: now, &context) { proposals.appendOwn(command, &context) }
    proposals.step(&raft, &leases, at: now, &context)
    if let id = reads.startRound(&context) { raft.step(.read([id]), at: MonotonicTime(now)) }
  }

  /// To be called when Raft starts. A blank data directory may have changed its ID until then.
  mutating func raftStarted(as id: MemberID) { context.myself = id }

  mutating func statusChanged(to new: Status) {
    let old = exchange(&context.status, with: new)
    if new.role != .leader { leases.demote() }
    if new.leader == nil || new.leader != old.leader || new.term != old.term { reads.requeueRound() }
    transfers.settle(&context)
    proposals.statusChanged(from: old, &context)
  }

  mutating func proposalAccepted(_ id: RequestID) { proposals.accepted(id) }

  mutating func proposalRefused(_ id: RequestID, _ refusal: ProposalRefusal) {
    proposals.refused(id, refusal, &context)
  }

  mutating func readReady(_ ids: [RequestID], at index: LogIndex, now: @autoclosure () -> NIODeadline) {
    reads.confirm(ids, at: index)
    completeReads(at: now)
  }

  mutating func readRefused(_ ids: [RequestID]) { reads.refuse(ids) }

  // MARK: The applier

  mutating func applied(_ result: ApplyResult, at now: NIODeadline) {
    let isNewTerm = result.position.appliedTerm > context.applied.term
    context.applied = LogPosition(index: result.position.appliedIndex, term: result.position.appliedTerm)
    if let system = result.system { follow(system, at: now) }
    if isNewTerm { proposals.retryVoid(before: context.applied.term, &context) }
    leases.applied(result.leaseChanges, at: now, &context)
    completeReads { now }
  }

  mutating func installedSnapshot(at index: LogIndex, system: SystemState, now: NIODeadline) {
    context.applied.index = index
    proposals.failAttempts(&context)
    follow(system, at: now)
    completeReads { now }
  }

  /// `electionTimeout` is in nanoseconds.
  mutating func leasesRead(_ stored: [StoredLease], term: Term, electionTimeout: UInt64, at now: NIODeadline)
  {
    leases.loaded(stored, term: term, electionTimeout: electionTimeout, at: now)
  }

  /// `error` is nil if the command has succeeded, at or before `appliedIndex`.
  mutating func proposalEnded(
    _ ticket: Ticket, error: RequestError?, appliedIndex: LogIndex, at now: NIODeadline
  ) {
    switch ticket {
    case .renewal(let id): leases.checkpointCleared(id, succeeded: error == nil, at: now, &context)
    case .memberChange(let id): changes.proposalEnded(id, error: error, appliedIndex: appliedIndex, &context)
    }
  }

  private mutating func follow(_ system: SystemState, at now: NIODeadline) {
    context.follow(system)
    proposals.releaseHeld(at: now, &context)
  }

  private mutating func completeReads(at now: () -> NIODeadline) {
    for read in reads.completeApplied(&context) { end(read, error: nil, at: now()) }
  }

  private mutating func end(_ read: OwnRead, error: RequestError?, at now: NIODeadline) {
    switch read.purpose {
    case .lease(let request): leases.readEnded(request, succeeded: error == nil, at: now, &context)
    case .memberChange(let id): changes.readEnded(id, error: error, &context)
    }
  }

  // MARK: Changes of members

  /// Whether `advanceChanges` may have something to do.
  var hasChangesToAdvance: Bool { changes.isDue }

  mutating func membersChanged() { changes.markDue() }

  mutating func advanceChanges(_ seen: MemberChanges.Observation, at now: NIODeadline) {
    changes.advance(seen, at: now, &context)
  }

  // MARK: Time

  /// When `timerFired` is due for the leases. `applyStall` is that of `ApplyQueue`.
  mutating func leaseDeadline(applyStall: @autoclosure () -> TimeAmount?) -> MonotonicTime? {
    leases.nextDeadline(applyStall: applyStall)
  }

  mutating func timerFired(applyStall: TimeAmount?) { leases.timerFired(applyStall: applyStall) }

  /// Fails the requests whose deadline has passed, and retries those that were refused for the moment.
  mutating func expire(at now: NIODeadline) {
    proposals.expire(at: now, &context)
    let error = context.timeoutError
    for read in reads.expire(at: now, &context) { end(read, error: error, at: now) }
    leases.expire(at: now, &reads, &context)
    transfers.expire(at: now, &context)
    changes.markDue()
  }

  /// Returns the responses that end the waiting requests. If the member only withdraws, its own work goes on. So does a
  /// write that was sent to a leader, because it may still commit.
  mutating func failAll(_ error: RequestError) -> [ClientResponse] {
    let earlier = takeResponses()
    let stops = error == .stopping
    proposals.failAll(error, &context)
    for read in reads.failAll(error, includingOwn: stops, &context) {
      end(read, error: error, at: .distantPast)
    }
    leases.failAll(error, includingOwn: stops, &context)
    if stops {
      transfers.failAll(error, &context)
      changes.failAll(error, &context)
    }
    return exchange(&context.responses, with: earlier)
  }

  // MARK: Outputs

  var hasOutputs: Bool {
    @inline(__always) get { !context.outputs.isEmpty || !context.responses.isEmpty }
  }

  mutating func takeOutputs() -> [Output] { exchange(&context.outputs, with: []) }

  /// They must be delivered after the outputs.
  mutating func takeResponses() -> [ClientResponse] { exchange(&context.responses, with: []) }

  /// What the loop reads at the end of each turn. This and `leaseDeadline` are `mutating`, because otherwise the compiler
  /// copies the whole value out of the loop first.
  mutating func summary() -> (pending: Int, failed: UInt64, isWaiting: Bool, awaitsApply: Bool) {
    (pendingProposals, proposals.failedCount, isWaiting, awaitsApply)
  }

  var pendingProposals: Int { proposals.count }
  var isTransferring: Bool { !transfers.isEmpty }
  var isServing: Bool { reads.isServing }

  /// Whether anything but a proposal waits.
  var isWaiting: Bool {
    reads.isWaiting || !leases.isEmpty || !transfers.isEmpty || !changes.isEmpty || proposals.isHolding
  }

  /// Whether a read waits only for the applier.
  var awaitsApply: Bool { reads.awaitsApply }

  /// The index up to which a request may be waiting for the applied state. See `DelayedEntries`.
  var awaitedIndex: LogIndex {
    if context.status.role == .leader || !changes.isEmpty || proposals.isHolding { return .max }
    // A proposal that was lost with its leader is retried only once an entry of the new term is applied.
    if context.applied.term < context.status.term, proposals.hasAttempts { return .max }
    return reads.awaitedIndex
  }
}
