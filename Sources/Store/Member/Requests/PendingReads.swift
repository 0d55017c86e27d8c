internal import NIOCore
internal import PlantedBugs
internal import Raft

struct PendingRead: Sendable {
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<Void, RequestError>) -> Void
}

/// A read that the member needs for other work, which goes on when it withdraws from its clients.
struct OwnRead {
  enum Purpose {
    case lease(LeaseService.Request)
    case memberChange(RequestID)
  }

  var deadline: NIODeadline
  var purpose: Purpose
}

/// Linearizable reads by ReadIndex (§6.4 of the thesis). One round is under way at a time, and all reads that
/// come meanwhile share the next one. Raft repeats lost messages, so a round has no timeout, and only its reads do.
///
/// Invariant: a read succeeds only when the index of a round that began after it is applied.
struct PendingReads {
  private struct Group {
    var clients: [PendingRead] = []
    var own: [OwnRead] = []

    var isEmpty: Bool { clients.isEmpty && own.isEmpty }
  }

  private var queued = Group()
  /// The ID is nil if Raft has refused the round. It then stays until the next sweep or change of status, because
  /// retrying in the same turn would spin.
  private var round: (id: RequestID?, reads: Group)?
  /// Reads whose read index is confirmed but not applied yet, oldest first.
  private var unapplied: [(index: LogIndex, reads: Group)] = []
  private var serviceStart = ServiceStart.awaitingReadIndex

  var isWaiting: Bool { !queued.isEmpty || round != nil || awaitsApply }
  var awaitsApply: Bool { !unapplied.isEmpty }
  var awaitedIndex: LogIndex { unapplied.last?.index ?? serviceStart.awaitedIndex ?? 0 }
  var isServing: Bool { serviceStart == .serving }
  var needsRound: Bool { round == nil && (!queued.isEmpty || serviceStart == .awaitingReadIndex) }

  mutating func add(_ reads: [PendingRead], _ context: inout RequestContext) {
    guard !Planted.has(.readsLocally) else { return context.responses.append(.reads(reads, .success(()))) }
    if queued.clients.isEmpty { queued.clients = reads } else { queued.clients += reads }
  }

  mutating func add(_ read: OwnRead) { queued.own.append(read) }

  /// Returns the ID with which to ask Raft, if a round is due.
  mutating func startRound(_ context: inout RequestContext) -> RequestID? {
    guard needsRound, context.status.leader != nil else { return nil }
    round = (context.newID(), exchange(&queued, with: Group()))
    return round?.id
  }

  mutating func confirm(_ ids: [RequestID], at index: LogIndex) {
    guard let id = round?.id, ids.contains(id), let reads = round.take()?.reads else { return }
    serviceStart.recordReadIndex(index)
    unapplied.append((index, reads))
  }

  mutating func refuse(_ ids: [RequestID]) {
    if let id = round?.id, ids.contains(id) { round?.id = nil }
  }

  /// Moves the current round's reads to the next round, because a round whose leader is gone never ends.
  /// Asking twice does no harm.
  mutating func requeueRound() {
    guard let reads = round.take()?.reads else { return }
    queued = Group(clients: reads.clients + queued.clients, own: reads.own + queued.own)
  }

  /// Responds to the reads whose index is applied, and returns the member's own among them.
  mutating func completeApplied(_ context: inout RequestContext) -> [OwnRead] {
    let applied = context.applied.index
    if serviceStart.recordApplied(applied) { context.outputs.append(.startService) }
    var own: [OwnRead] = []
    for (_, reads) in unapplied.take(where: { $0.index <= applied }) {
      if !reads.clients.isEmpty { context.responses.append(.reads(reads.clients, .success(()))) }
      own += reads.own
    }
    return own
  }

  /// Fails the reads whose deadline has passed, and returns the member's own among them.
  mutating func expire(at now: NIODeadline, _ context: inout RequestContext) -> [OwnRead] {
    if round?.id == nil { requeueRound() }
    return fail(context.timeoutError, dueBy: now, includingOwn: true, &context)
  }

  mutating func failAll(_ error: RequestError, includingOwn: Bool, _ context: inout RequestContext)
    -> [OwnRead]
  {
    fail(error, dueBy: .distantFuture, includingOwn: includingOwn, &context)
  }

  /// A round goes on without the reads that fail.
  private mutating func fail(
    _ error: RequestError, dueBy time: NIODeadline, includingOwn: Bool, _ context: inout RequestContext
  ) -> [OwnRead] {
    var failed = Group()
    func remove(from reads: inout Group) {
      failed.clients += reads.clients.take { $0.deadline <= time }
      failed.own += reads.own.take { includingOwn && $0.deadline <= time }
    }
    for at in unapplied.indices { remove(from: &unapplied[at].reads) }
    unapplied.removeAll { $0.reads.isEmpty }
    if var current = round.take() {
      remove(from: &current.reads)
      round = current
    }
    remove(from: &queued)
    if !failed.clients.isEmpty { context.responses.append(.reads(failed.clients, .failure(error))) }
    return failed.own
  }
}
