internal import Keyspace
internal import Logging
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import Synchronization

struct PendingRead: Sendable {
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  /// Whether the member needs it for its work as leader, which goes on when it withdraws from its clients.
  var isOwn = false
  var completion: @Sendable (Result<Void, RequestError>) -> Void
}

/// Linearizable reads by ReadIndex (§6.4 of the thesis). One round is under way at a time, and all reads that
/// come meanwhile share the next one. Raft repeats lost messages, so a round has no timeout, and only its reads do.
struct PendingReads {
  struct Round {
    var id: RequestID
    var reads: [PendingRead]
  }

  var queued: [PendingRead] = []
  var round: Round?
  /// Reads whose read index is confirmed but not applied yet, in the order of `index`.
  var unapplied: [(index: LogIndex, reads: [PendingRead])] = []

  var isWaiting: Bool { !queued.isEmpty || round != nil || !unapplied.isEmpty }

  /// Moves the current round's reads to the next round, because a round whose leader is gone never ends.
  /// Asking twice does no harm.
  mutating func requeueRound() {
    guard let round else { return }
    queued = round.reads + queued
    self.round = nil
  }

  /// Removes and returns the matching reads. A round goes on without them.
  mutating func take(where matches: (PendingRead) -> Bool) -> [PendingRead] {
    var taken: [PendingRead] = []
    func remainder(of reads: [PendingRead]) -> [PendingRead] {
      let (matching, rest) = reads.partitioned(by: matches)
      taken += matching
      return rest
    }
    queued = remainder(of: queued)
    round = round.map { Round(id: $0.id, reads: remainder(of: $0.reads)) }
    unapplied = unapplied.map { ($0.index, remainder(of: $0.reads)) }.filter { !$0.reads.isEmpty }
    return taken
  }

  /// Removes and returns all reads that have no response yet.
  mutating func takeAll() -> [PendingRead] {
    requeueRound()
    defer {
      queued = []
      unapplied = []
    }
    return unapplied.flatMap(\.reads) + queued
  }
}

extension ConsensusLoop {
  /// Submits a read from any thread. Returns false if the loop has stopped.
  func submit(_ read: PendingRead) -> Bool {
    guard let action = inbox.withLock({ $0.add(read) }) else { return false }
    perform(action, for: read.eventLoop)
    return true
  }

  func enqueue(_ new: [PendingRead]) {
    guard !Planted.has(.readsLocally) else { return complete(new) }
    if reads.queued.isEmpty { reads.queued = new } else { reads.queued += new }
  }

  func startReadRound() {
    guard core != nil, status.leader != nil, reads.round == nil,
      !reads.queued.isEmpty || serviceStart == .awaitingReadIndex
    else { return }
    let id = newRequestID()
    reads.round = PendingReads.Round(id: id, reads: reads.queued)
    reads.queued = []
    step(.read([id]))
  }

  func readReady(_ ids: [RequestID], at index: LogIndex) {
    guard let round = reads.round, ids.contains(round.id) else { return }
    reads.round = nil
    serviceStart.recordReadIndex(index)
    startServiceIfCaughtUp()
    if appliedIndex >= index {
      complete(round.reads)
    } else {
      reads.unapplied.append((index, round.reads))
    }
  }

  private func startServiceIfCaughtUp() {
    guard serviceStart.recordApplied(appliedIndex) else { return }
    precondition(parts.keyspace.position.appliedIndex >= appliedIndex, "the keyspace lacks applied entries")
    hasCaughtUp.store(true, ordering: .releasing)
    logger.info("caught up with the cluster", metadata: ["index": "\(appliedIndex)"])
    updateReadiness()
  }

  func readRefused(_ ids: [RequestID]) {
    guard let round = reads.round, ids.contains(round.id) else { return }
    // The round stays until the next sweep or change of status, because retrying in this turn would spin.
    reads.round?.id = 0
  }

  func completeAppliedReads() {
    startServiceIfCaughtUp()
    while let first = reads.unapplied.first, first.index <= appliedIndex {
      complete(first.reads)
      reads.unapplied.removeFirst()
    }
  }

  func sweepReads(now: NIODeadline, into completions: inout CompletionBatch) {
    if reads.round?.id == 0 { reads.requeueRound() }
    failReads(status.leader == nil ? .noLeader : .timedOut, into: &completions) { $0.deadline <= now }
  }

  func failReads(
    _ error: RequestError, into completions: inout CompletionBatch, where matches: (PendingRead) -> Bool
  ) {
    let failed = reads.take(where: matches)
    inbox.withLock { $0.complete(reads: failed.count) }
    for read in failed {
      completions.add(read.eventLoop) { read.completion(.failure(error)) }
    }
  }

  private func complete(_ reads: [PendingRead]) {
    inbox.withLock { $0.complete(reads: reads.count) }
    var completions = CompletionBatch()
    completions.add(each: reads, on: { $0.eventLoop }) { $0.completion(.success(())) }
    completions.dispatch()
  }
}
