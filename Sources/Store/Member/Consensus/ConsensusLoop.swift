internal import Keyspace
internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration
internal import Synchronization

/// The I/O shell around the `Raft` value. It turns events from clients, peers, the disk and the clock into
/// Raft's inputs, and carries out Raft's outputs, which happens only in `perform(_:)`.
///
/// `@unchecked Sendable`: all variables are confined to `eventLoop`. That has its own
/// thread, so that neither clients nor disks can delay a heartbeat. Other threads reach it through `inbox`.
final class ConsensusLoop: @unchecked Sendable {
  /// A message from another thread. The loop takes all waiting events at once, in order.
  enum Event: Sendable {
    case queryLease(PendingLeaseQuery)
    case transfer(PendingTransfer)
    case proposeAtLevel2(PendingProposal)
    case changeMembers(PendingMemberChange)
    case durable(PersistTicket)
    case applied(ApplyResult)
    /// Whether the applier is waiting for disk space.
    case applyBlocked(Bool)
    /// `Parts.lacksSpace` may have changed.
    case spaceChanged
    case entriesLoaded(for: MemberID, from: LogIndex, entries: [Entry]?)
    case committedEntriesLoaded(from: LogIndex, entries: [Entry]?)
    case checkpointed(SnapshotDescriptor)
    case snapshotStreamEnded(name: UInt64, to: MemberID)
    case snapshotReceived(ReceivedSnapshot, from: MemberID)
    case snapshotInstalled(SnapshotDescriptor)
    case leasesRead([StoredLease], term: Term)
    /// Asks for the loop's part of the diagnostics. The promise fails if the loop stops first.
    case diagnostics(EventLoopPromise<MemberDiagnostics>, wallClock: @Sendable () -> UInt64)
  }

  struct Parts {
    var configuration: ClusterConfiguration
    var member: MemberConfiguration
    var maxLevel: FeatureLevel
    var tuning: Tuning
    var dataDirectory: String
    var keyspace: Keyspace
    var traffic: PeerTraffic
    var metrics: MemberMetrics
    var identity: DataIdentity
    /// The IDs that other threads read.
    var ownID: OwnID
    var restored: RestoredState
    var seed: UInt64
    var logger: Logger
    var logWriter: LogWriter
    var applier: Applier
    var pending: PendingProposals
    var loader: EntryLoader
    var platform: any Platform
    var snapshots: any SnapshotSender
    var snapshotFolder: String
    /// The contents of the file `members`, and whether the `DowngradeMarker` exists, as of the start.
    var cachedTable: TableCopy?
    var hasDowngradeMarker: Bool
    var inspectSnapshot: SnapshotInspection
    /// Bytes of the log's segments in use, and the index of the last durable checkpoint.
    var logSize: @Sendable () -> Int
    var checkpointIndex: @Sendable () -> LogIndex
    /// Whether the log or a checkpoint waits for disk space.
    var lacksSpace: @Sendable () -> Bool
    var onLeaving: @Sendable () -> Void
    var onFatal: @Sendable (any Error) -> Void
  }

  /// Boxes the `Raft` value, so that binding it to a name copies a reference and not all of its state.
  final class Core {
    var raft: Raft

    init(_ raft: Raft) { self.raft = raft }

    var status: Status { read { $0.status } }

    /// Reads in place. A plain `raft.status` makes the compiler copy the whole value first.
    func read<Value>(_ body: (inout Raft) -> Value) -> Value { body(&raft) }
  }

  let eventLoop: any EventLoop
  let parts: Parts
  let logger: Logger
  let inbox = Mutex(Inbox())
  let published: Mutex<MemberStatus>
  /// Whether `serviceStart` is `serving`.
  let hasCaughtUp = Atomic(false)
  /// Spares every request the lock of `published`, which has the cause.
  let isWithdrawn = Atomic(false)
  /// It is locked before `published`.
  let watchdog = Mutex(LoopWatchdog())

  /// Nil until this member may vote: see `DataIdentity`.
  var core: Core?
  var identityState: IdentityState
  /// The persistent state from which Raft starts.
  var restored: RestoredState
  let peers = PeerSet()
  var view: MemberView
  var reconfiguration: ReconfigurationState
  var reconciler: MembershipReconciler
  var monitor: (any MemberMonitor)?
  var status: Status
  var leaderChanges: UInt64 = 0
  var leadership: LeadershipHistory
  var applyQueue: ApplyQueue
  var appliedTerm: Term
  var nextRequestID: RequestID
  var proposals = ProposalState()
  var reads = PendingReads()
  var serviceStart = ServiceStart.awaitingReadIndex
  /// The value last passed to `Inbox.setAwaitsApply`.
  private var awaitsApply = false
  var transfers: [PendingTransfer] = []
  var waiters: [Waiter] = []
  var lessor: Lessor
  var leaseQueries = LeaseQueries()
  /// Nil if the timeouts are fixed.
  var delays: DelayComparison?
  var snapshots = SnapshotState()
  /// Nil except in tests: see `Platform.applyDelay`.
  var delayedEntries: DelayedEntries?
  var timer: Scheduled<Void>?
  var timerDue: UInt64 = .max
  /// Set while a request waits for its response or entries wait to be applied.
  var sweeper: Scheduled<Void>?
  var hasStopped = false
  var warnings = WarningState()
  var readiness = ReadinessState()

  init(_ parts: Parts, monitor: any MemberMonitor) {
    self.monitor = monitor
    eventLoop = parts.platform.eventLoop
    self.parts = parts
    logger = parts.logger
    identityState = IdentityState(
      parts.identity, published: parts.ownID, configuration: parts.configuration, maxLevel: parts.maxLevel)
    restored = parts.restored
    status = Status(role: .follower, term: parts.restored.hardState.term, leader: nil)
    let now = eventLoop.now
    applyQueue = ApplyQueue(applied: parts.restored.applied, limit: parts.tuning.applyQueueBytes, now: now)
    appliedTerm = 0
    lessor = Lessor(timing: parts.tuning.leases)
    leadership = LeadershipHistory(revision: parts.keyspace.position.revision)
    let cached = parts.cachedTable
    reconfiguration = ReconfigurationState(cached: cached)
    reconciler = MembershipReconciler(protectsQuorum: parts.configuration.checksReconfigurationStrictly)
    view = MemberView(
      configuration: parts.configuration, own: parts.member, identity: parts.identity,
      system: parts.keyspace.system, appliedIndex: parts.restored.applied, cached: cached,
      hasDowngradeMarker: parts.hasDowngradeMarker)
    nextRequestID = parts.seed
    delayedEntries = parts.platform.applyDelay.map { DelayedEntries(delay: $0) }
    if parts.configuration.timing.isAdaptive { delays = DelayComparison(now: now.uptimeNanoseconds) }
    published = Mutex(
      MemberStatus(
        raft: status, commitIndex: parts.restored.commit, appliedIndex: parts.restored.applied,
        lastLogIndex: parts.restored.applied, members: [], leaderChanges: 0, proposalsPending: 0,
        proposalsFailed: 0, readiness: .starting))
  }

  /// Posts an event from any thread. Returns false if the loop has stopped and will not see it.
  @discardableResult
  func post(_ event: Event) -> Bool {
    guard let action = inbox.withLock({ $0.add(event) }) else { return false }
    perform(action, for: eventLoop)
    return true
  }

  /// Does what the inbox asks for, on any thread. `caller` is the event loop of the request that was added.
  func perform(_ action: Inbox.Action, for caller: any EventLoop) {
    switch action {
    case .nothing: break
    case .wake: eventLoop.execute { self.drain() }
    case .finishTurn:
      let finish: @Sendable () -> Void = { [self] in
        let now = now
        perform(inbox.withLock { $0.endTurn(of: ObjectIdentifier(caller), at: now) }, for: caller)
      }
      // A task runs after the loop has read all of its sockets that were ready.
      if caller !== eventLoop, caller.inEventLoop { caller.execute(finish) } else { finish() }
    case .setTimer(let nanoseconds):
      // Most timers find nothing to do. A client's loop is awake anyway, and this one need not be.
      caller.scheduleTask(in: .nanoseconds(Int64(nanoseconds))) { [self] in
        let now = now
        perform(inbox.withLock { $0.timerFired(on: ObjectIdentifier(caller), at: now) }, for: caller)
      }
    }
  }

  /// Handles what is in the inbox, and ends the turn.
  func drain() {
    takeInbox()
    endTurn()
  }

  func takeInbox() {
    let now = now
    let taken = inbox.withLock { $0.take(at: now) }
    for event in taken.events { handle(event) }
    if !taken.reads.isEmpty { enqueue(taken.reads) }
    if !taken.proposals.isEmpty { propose(taken.proposals) }
  }

  private func handle(_ event: Event) {
    switch event {
    case .queryLease(let query): ask(query)
    case .transfer(let transfer): start(transfer)
    case .proposeAtLevel2(let proposal): proposeAtLevel2(proposal)
    case .changeMembers(let request): start(request)
    case .durable(let ticket):
      measureSync()
      step(.persisted(ticket))
    case .applied(let batch): applied(batch)
    case .applyBlocked(let isBlocked): step(.stateMachineBlocked(isBlocked))
    case .spaceChanged: updateReadiness()
    case .entriesLoaded(let peer, let from, let entries):
      step(.entriesLoaded(for: peer, from: from, entries: entries))
    case .committedEntriesLoaded(let from, let entries): committedEntriesLoaded(entries, from: from)
    case .checkpointed(let descriptor): cutLog(below: descriptor)
    case .snapshotStreamEnded(let name, let peer): snapshotStreamEnded(name: name, to: peer)
    case .snapshotReceived(let snapshot, let leader):
      received(snapshot, from: leader)
    case .snapshotInstalled(let descriptor):
      snapshotInstalled(descriptor)
    case .leasesRead(let stored, let term):
      lessor.loaded(stored, term: term, at: now, electionTimeout: electionTimeout)
    case .diagnostics(let promise, let wallClock): promise.succeed(diagnostics(wallClock: wallClock()))
    }
  }

  /// Cancels the timers, closes the connections, and fails all waiting requests, including those in the
  /// inbox.
  func stop() {
    releaseDelayedEntries(through: .max)
    let unseen = close()
    peers.stop()
    settleWaiters()
    snapshots.cancelStreams()
    snapshots.receiver?.stop()
    var completions = CompletionBatch()
    proposals.waiting += unseen.proposals
    reads.queued += unseen.reads
    for event in unseen.events {
      switch event {
      case .queryLease(let query): leaseQueries.addWaiting(query)
      case .transfer(let transfer): transfers.append(transfer)
      case .proposeAtLevel2(let proposal): proposal.fail(.stopping, into: &completions)
      case .changeMembers(let request): request.complete(.failure(.stopping))
      case .diagnostics(let promise, _): promise.fail(RequestError.stopping)
      default: break
      }
    }
    for proposal in parts.pending.takeAll() + proposals.takeWaiting() {
      fail(proposal, .stopping, into: &completions)
    }
    for read in reads.takeAll() {
      completions.add(read.eventLoop) { read.completion(.failure(.stopping)) }
    }
    for query in leaseQueries.takeAll() {
      completions.add(query.eventLoop) { query.completion(.failure(.stopping)) }
    }
    for transfer in transfers {
      completions.add(transfer.eventLoop) { transfer.completion(.failure(.stopping)) }
    }
    transfers = []
    completions.dispatch()
  }

  /// Stops as a crash would, without completing requests or closing connections.
  func abandon() {
    _ = close()
    peers.abandon()
    waiters = []
    snapshots.receiver = nil
    delayedEntries = nil
    proposals.waiting = []
    reads = PendingReads()
    leaseQueries = LeaseQueries()
    transfers = []
    _ = parts.pending.takeAll()
  }

  /// Stops Raft and closes the inbox. Returns what the inbox still held.
  private func close() -> Inbox.Contents {
    let unseen = inbox.withLock { $0.close() }
    hasStopped = true
    timer?.cancel()
    sweeper?.cancel()
    reconfiguration.cancelTimers()
    monitor?.stop()
    monitor = nil
    warnings.timer?.cancel()
    readiness.timer?.cancel()
    core = nil
    return unseen
  }

  // MARK: Turns

  var now: MonotonicTime { MonotonicTime(nanoseconds: eventLoop.now.uptimeNanoseconds) }

  /// The present election timeout, in nanoseconds.
  var electionTimeout: UInt64 {
    max(core?.raft.summary.electionTimeout ?? 0, parts.configuration.timing.electionTimeout.nanoseconds)
  }

  func step(_ input: Input) {
    core?.raft.step(input, at: now)
  }

  /// Carries out all of Raft's outputs, flushes each link's frames in one write, and resets the timer. Every
  /// entry into the loop ends with this call.
  func endTurn() {
    eventLoop.preconditionInEventLoop()
    stepGathered()
    startReadRound()
    while let outputs = core?.raft.takeOutputs(), !outputs.isEmpty {
      for output in outputs { perform(output) }
      stepGathered()
      startReadRound()
    }
    feedApplier()
    if delayedEntries != nil { releaseDelayedEntries(through: awaitedIndex) }
    peers.flush()
    schedule()
    let pendingCount = parts.pending.count + proposals.waiting.count
    scheduleSweep(pendingCount)
    publish(pendingCount)
    let awaits = !reads.unapplied.isEmpty || applyQueue.hasBacklog
    if exchange(&awaitsApply, with: awaits) != awaits {
      perform(inbox.withLock { $0.setAwaitsApply(awaits) }, for: eventLoop)
    }
  }

  private func schedule() {
    guard let deadline = core?.raft.summary.nextDeadline else { return }
    let due = min(deadline.nanoseconds, nextLeaseWork?.nanoseconds ?? .max)
    guard due < timerDue else { return }
    timer?.cancel()
    timerDue = due
    let expected = max(due, now.nanoseconds)
    timer = eventLoop.scheduleTask(deadline: .uptimeNanoseconds(due)) { self.timerFired(expected: expected) }
  }

  private func timerFired(expected: UInt64) {
    let lateness = max(now.nanoseconds, expected) - expected
    timerDue = .max
    timer = nil
    takeInbox()
    peers.pingIfDue(at: eventLoop.now)
    measureDelays(lateness: lateness)
    stepNotingSuspicion(.tick)
    proposeLeaseWork()
    endTurn()
  }

  /// Schedules a sweep only while something is waiting, so that an idle member does not wake up. The sweep
  /// also collects the applier's results that did not wake the loop.
  private func scheduleSweep(_ pendingCount: Int) {
    guard sweeper == nil, !hasStopped,
      pendingCount > 0 || reads.isWaiting || !leaseQueries.isEmpty || !transfers.isEmpty || !waiters.isEmpty
        || !applyQueue.isIdle
    else { return }
    sweeper = eventLoop.scheduleTask(in: .milliseconds(20)) {
      self.sweeper = nil
      self.sweep()
    }
  }

  /// The last published status, with the applier's progress since then. Any thread may read it.
  var publishedStatus: MemberStatus {
    var status = published.withLock { $0 }
    status.appliedIndex = max(
      status.appliedIndex, min(status.commitIndex, inbox.withLock { $0.appliedIndex }))
    return status
  }

  private func publish(_ pendingCount: Int) {
    guard let summary = core?.raft.summary else { return }
    published.withLock { published in
      published.raft = status
      published.commitIndex = summary.commitIndex
      published.appliedIndex = appliedIndex
      published.lastLogIndex = summary.lastIndex
      published.electionTimeout = summary.electionTimeout
      published.leaderChanges = leaderChanges
      published.proposalsPending = pendingCount
      published.proposalsFailed = proposals.failedCount
    }
  }

  // MARK: Members

  var myself: MemberID { identityState.data.memberID }

  var speaksVersion4: Bool { parts.maxLevel > .v1 }

  func name(of id: MemberID) -> String { view.directory.name(of: id) }

  func link(to id: MemberID) -> PeerLink? { peers.link(to: id) }
}
