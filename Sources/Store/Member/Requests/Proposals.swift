internal import Bytes
internal import DequeModule
internal import Failpoints
internal import Keyspace
internal import Logging
internal import NIOCore
internal import PlantedBugs
internal import Primitives
internal import Raft
internal import StoreAuthorization

/// Gets commands into the log. A leader proposes them and a follower forwards them. While no leader is known, they wait.
///
/// Invariant: a proposal is in exactly one of `held`, `waiting`, `queued` and `pending`. Only one in `pending` can
/// commit, so the others may be failed or sent again at any time.
struct Proposals {
  private struct Forward {
    /// The leader's request ID.
    let local: RequestID
    let origin: MemberID
    /// The sender's request ID.
    let id: RequestID
  }

  /// The attempts that were sent to a leader. The apply thread shares them, and responds to those that commit.
  private let pending: PendingProposals
  /// Those that wait for level `.v2`, before they enter the inbox.
  private var held: [(proposal: PendingProposal, until: NIODeadline)] = []
  /// Those that wait for a leader that is reachable and accepts them.
  private var waiting: [PendingProposal] = []
  /// Those that go to the leader in this turn.
  private var queued: [PendingProposal] = []
  /// On the leader, the commands of this turn from all members.
  private var gathered: [CommandEnvelope.Contents] = []
  /// On the leader, the forwarded proposals that Raft has neither accepted nor refused yet, by ascending `local`.
  private var forwarded = Deque<Forward>()
  /// On the leader, the last proposal that each peer forwarded.
  private var lastForwarded: [(peer: MemberID, term: Term, id: RequestID)] = []
  private var levelGate = LevelGate()
  private(set) var failedCount: UInt64 = 0

  init(pending: PendingProposals) {
    self.pending = pending
  }

  var count: Int {
    @inline(__always) get { pending.count + waiting.count + queued.count }
  }
  var hasAttempts: Bool { pending.count > 0 }
  var hasInput: Bool { !queued.isEmpty || !gathered.isEmpty }
  var isHolding: Bool { !held.isEmpty }

  // MARK: This member's proposals

  mutating func add(_ batch: [PendingProposal], _ context: inout RequestContext) {
    if context.status.leader == nil {
      waiting += batch
    } else if queued.isEmpty {
      queued = batch
    } else {
      queued += batch
    }
  }

  mutating func hold(_ proposal: PendingProposal, at now: NIODeadline, _ context: inout RequestContext) {
    held.append((proposal, context.levelDeadline(within: proposal.deadline, at: now)))
    releaseHeld(at: now, &context)
  }

  mutating func releaseHeld(at now: NIODeadline, _ context: inout RequestContext) {
    for (proposal, _) in held.take(where: { context.level > .v1 || $0.until <= now }) {
      if context.level > .v1 {
        context.outputs.append(.submit(proposal))
      } else {
        context.responses.append(.heldProposal(proposal, context.levelError))
      }
    }
  }

  /// Begins an attempt for each queued proposal.
  mutating func dispatch(isConnected: (MemberID) -> Bool, _ context: inout RequestContext) {
    guard !queued.isEmpty else { return }
    let (batch, myself, term) = (exchange(&queued, with: []), context.myself, context.status.term)
    guard let leader = context.status.leader, leader == myself || isConnected(leader) else {
      return waiting += batch
    }
    let first = context.newID(count: batch.count)
    pending.add(batch, from: first, term: term)
    guard leader == myself else {
      let commands = batch.indices.map { (id: first + RequestID($0), command: batch[$0].command) }
      return context.outputs.append(.forward(commands, term: term, to: leader))
    }
    for (id, at) in zip(first..., batch.indices) {
      gathered.append(.init(local: id, origin: myself, id: id, command: SharedBytes(batch[at].command)))
    }
  }

  mutating func statusChanged(from old: Status, _ context: inout RequestContext) {
    guard let leader = context.status.leader else { return }
    if Planted.has(.proposesAgainTooSoon) { retryVoid(before: context.status.term, &context) }
    if leader != old.leader, context.status.term == old.term { resend(to: leader, &context) }
    retryWaiting(&context)
  }

  /// Resends the attempts after a break in the contact with the same leader, which drops any duplicates. They must
  /// precede new ones, because a leader accepts each member's proposals only in the order of their IDs.
  func resend(to peer: MemberID, _ context: inout RequestContext) {
    guard context.status.leader == peer, peer != context.myself else { return }
    let (commands, term) = (pending.payloads(of: context.status.term), context.status.term)
    if !commands.isEmpty { context.outputs.append(.forward(commands, term: term, to: peer)) }
  }

  mutating func retryWaiting(_ context: inout RequestContext) {
    guard context.status.leader != nil, !waiting.isEmpty else { return }
    queued = exchange(&waiting, with: []) + queued
  }

  /// Retries the attempts of earlier terms. Once an entry of `term` is applied, they can no longer commit.
  mutating func retryVoid(before term: Term, _ context: inout RequestContext) {
    var void = pending.takeVoid(before: term)
    for at in void.indices { void[at].sawLeaderLost = true }
    waiting += void
    // Even if none is void, `LevelGate` may have refused others for want of this very entry.
    retryWaiting(&context)
    guard !void.isEmpty else { return }
    context.outputs.append(
      .log(
        .info(
          "retrying proposals lost in a leader change",
          metadata: MemberEvent.proposalsRetried.metadata(["count": "\(void.count)"]))))
  }

  mutating func forwardRefused(_ id: RequestID, isOverload: Bool, _ context: inout RequestContext) {
    guard let proposal = pending.take(id) else { return }
    if isOverload { fail([proposal], .overloaded, &context) } else { retryLater(proposal, &context) }
  }

  /// After a downgrade, every leader would refuse a command of the new format until the client's timeout.
  private mutating func retryLater(_ proposal: PendingProposal, _ context: inout RequestContext) {
    if context.isDowngrading, CommandHeader(proposal.command).needsLevel2 {
      fail([proposal], .keyspace(.levelTooLow), &context)
    } else {
      waiting.append(proposal)
    }
  }

  // MARK: Leading

  /// Appends a command on the leader's own behalf, without waiting for the result. The caller proposes it again if it
  /// is lost, or if it is refused because authentication was enabled while it was in flight.
  mutating func appendOwn(_ command: Command, _ context: inout RequestContext) {
    do {
      let bytes = try command.encoded(by: .system, isAuthEnabled: context.isAuthEnabled)
      gathered.append(.init(local: context.newID(), origin: MemberID(0), id: 0, command: SharedBytes(bytes)))
    } catch {
      context.outputs.append(.fail(error))
    }
  }

  /// Accepts a command that a follower forwarded. It is appended at most once, and only in `term`.
  mutating func takeForwarded(
    _ payload: SharedBytes, id: RequestID, term: Term, from peer: MemberID, as status: Status?,
    _ context: inout RequestContext
  ) {
    // No refusal is needed: the sender retries once it applies an entry of the new term.
    guard status?.role == .leader, status?.term == term else { return }
    // A peer's IDs ascend, and after a reconnect it resends all that are pending.
    if let at = lastForwarded.firstIndex(where: { $0.peer == peer }) {
      if lastForwarded[at].term == term, id <= lastForwarded[at].id, !Planted.has(.takesForwardsTwice) {
        return
      }
      lastForwarded[at] = (peer, term, id)
    } else {
      lastForwarded.append((peer, term, id))
    }
    let local = context.newID()
    forwarded.append(Forward(local: local, origin: peer, id: id))
    Failpoints.reach(.forwardTaken)
    gathered.append(.init(local: local, origin: peer, id: id, command: payload))
  }

  mutating func forget(_ peer: MemberID) { lastForwarded.removeAll { $0.peer == peer } }

  /// Passes the gathered commands to Raft, except those that must wait for an earlier entry to be applied.
  mutating func step(
    _ raft: inout Raft, _ leases: inout LeaseService, at now: NIODeadline, _ context: inout RequestContext
  ) {
    guard !gathered.isEmpty else { return }
    var admitted = exchange(&gathered, with: [])
    var revoked: [LeaseID] = []
    admitted.removeAll { proposal in
      let command = CommandHeader(shared: proposal.command)
      guard levelGate.admits(command, in: context.status.term, applied: { (context.applied, context.level) }),
        command.revokedLease.map({ leases.admitsRevocation(of: $0) }) ?? true
      else {
        refused(proposal.local, .notReady, &context)
        return true
      }
      if let lease = command.revokedLease { revoked.append(lease) }
      return false
    }
    raft.step(.propose(CommandEnvelope.proposals(of: admitted)), at: MonotonicTime(now))
    levelGate.appended(through: raft.lastIndex)
    for lease in revoked { leases.recordRevocation(of: lease, upTo: raft.lastIndex) }
  }

  mutating func accepted(_ id: RequestID) { _ = takeForward(id) }

  /// The leader's request IDs ascend.
  private mutating func takeForward(_ local: RequestID) -> Forward? {
    guard let first = forwarded.first, first.local <= local else { return nil }
    if first.local == local { return forwarded.popFirst() }
    let at = forwarded.indices.partitioningIndex { forwarded[$0].local >= local }
    return at < forwarded.count && forwarded[at].local == local ? forwarded.remove(at: at) : nil
  }

  mutating func refused(_ id: RequestID, _ refusal: ProposalRefusal, _ context: inout RequestContext) {
    if let forward = takeForward(id) {
      let frame = PeerFrame.forwardRefused(id: forward.id, isOverload: refusal == .overloaded)
      return context.outputs.append(.send(frame, to: forward.origin))
    }
    guard let proposal = pending.take(id) else { return }
    switch refusal {
    case .notLeader, .transferring, .notReady: retryLater(proposal, &context)
    case .overloaded, .invalid: fail([proposal], .overloaded, &context)
    case .tooLarge(let bytes, let limit): fail([proposal], .tooLarge(bytes: bytes, limit: limit), &context)
    }
  }

  // MARK: Failing

  mutating func expire(at now: NIODeadline, _ context: inout RequestContext) {
    var (sent, unsent) = (pending.takeExpired(now: now), waiting.take { $0.deadline <= now })
    fail(
      sent.take(where: \.sawLeaderLost) + unsent.take(where: \.sawLeaderLost), .timedOutLeaderLost, &context)
    fail(sent, .timedOut, &context)
    fail(unsent, context.timeoutError, &context)
    releaseHeld(at: now, &context)
    retryWaiting(&context)
  }

  /// To be called when a snapshot is installed. It can no longer be known whether that includes the attempts.
  mutating func failAttempts(_ context: inout RequestContext) {
    fail(pending.takeAll(), .timedOutLeaderLost, &context)
  }

  mutating func failAll(_ error: RequestError, _ context: inout RequestContext) {
    let stops = error == .stopping
    let unsent = waiting.take { stops || !$0.isOwn } + queued.take { stops || !$0.isOwn }
    fail(stops ? pending.takeAll() + unsent : unsent, error, &context)
    if stops { context.responses += exchange(&held, with: []).map { .heldProposal($0.proposal, error) } }
  }

  private mutating func fail(
    _ failed: [PendingProposal], _ error: RequestError, _ context: inout RequestContext
  ) {
    guard !failed.isEmpty else { return }
    failedCount += UInt64(failed.count)
    context.responses.append(.proposals(failed, error))
  }
}
