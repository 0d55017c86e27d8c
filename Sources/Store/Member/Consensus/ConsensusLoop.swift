internal import Failpoints
internal import Keyspace
internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft
internal import StoreConfiguration
internal import Synchronization

/// The I/O shell around the values that decide. It passes them the events of clients, peers, the disk and the clock, and
/// carries out their outputs. ARCHITECTURE.md draws it.
///
/// All of that happens in a `turn`. Only a peer's frames are handled outside one, so that all that arrived together share
/// the next.
///
/// `@unchecked Sendable`: all variables are confined to `eventLoop`. That has its own thread, so that neither clients nor
/// disks can delay a heartbeat. Other threads use only `mailbox` and `published`.
final class ConsensusLoop: @unchecked Sendable {
  enum Phase { case idle, inTurn, interrupted, stopped }

  /// Boxes the `Raft` value, so that binding it to a name copies a reference and not all of its state.
  final class Core {
    var raft: Raft

    init(_ raft: Raft) { self.raft = raft }

    /// Reads in place. A plain `raft.status` makes the compiler copy the whole value first.
    func read<Value>(_ body: (inout Raft) -> Value) -> Value { body(&raft) }
  }

  let eventLoop: any EventLoop
  let settings: MemberSettings
  let parts: MemberParts
  let mailbox: Mailbox
  let published: PublishedStatus
  let timers: LoopTimers
  let peers = PeerSet()
  let streams: SnapshotStreams
  let monitor: any MemberMonitor

  /// Nil until this member may vote: see `DataIdentity`.
  var core: Core?
  var membership: ClusterMembership
  var requests: ClientRequests
  var snapshots: SnapshotTransfers
  var feed: ApplyFeed
  var leaders: LeaderTracker
  var readiness: ReadinessTracker
  var delays: DelayTracker
  private(set) var phase = Phase.idle

  init(
    _ settings: MemberSettings, _ parts: MemberParts, _ start: MemberParts.Start, sender: any SnapshotSender,
    monitor: any MemberMonitor
  ) {
    (self.settings, self.parts, self.monitor) = (settings, parts, monitor)
    eventLoop = parts.platform.eventLoop
    let (configuration, restored, position) = (
      settings.configuration, start.restored, parts.keyspace.position
    )
    let (system, term, now) = (parts.keyspace.system, restored.hardState.term, eventLoop.now)
    mailbox = Mailbox(eventLoop: eventLoop, maxCommandBytes: settings.maxCommandBytes)
    published = PublishedStatus(restored: restored, withdrawsIfNotReady: configuration.withdrawsIfNotReady)
    timers = LoopTimers(eventLoop: eventLoop)
    streams = SnapshotStreams(sender: sender)
    let view = MemberView(
      configuration: configuration, own: settings.member, identity: start.identity, system: system,
      appliedIndex: restored.applied, cached: start.cachedTable, hasDowngradeMarker: start.hasDowngradeMarker)
    membership = ClusterMembership(
      settings, identity: start.identity, view: view, restored: restored, appliedTerm: position.appliedTerm,
      cached: start.cachedTable)
    requests = ClientRequests(
      RequestContext(
        myself: start.identity.memberID, term: term, appliedIndex: restored.applied, system: system,
        seed: settings.seed),
      pending: parts.pending,
      leases: LeaseService(timing: settings.tuning.leases, longestRoundTrip: settings.longestRoundTrip))
    snapshots = SnapshotTransfers(limits: configuration.limits, seed: settings.seed)
    feed = ApplyFeed(
      applied: restored.applied, tuning: settings.tuning, delay: parts.platform.applyDelay, now: now)
    leaders = LeaderTracker(term: term, revision: position.revision)
    readiness = ReadinessTracker(withdrawsIfNotReady: configuration.withdrawsIfNotReady)
    delays = DelayTracker(isAdaptive: configuration.timing.isAdaptive, now: MonotonicTime(now))
    // `stop` breaks these cycles.
    mailbox.onWake = { [self] in turn(takeInbox) }
    timers.onFire = { [self] name, lateness in turn { timerFired(name, lateness: lateness) } }
  }

  /// Fails all waiting requests and closes the connections. A crash does neither.
  func stop(isCrash: Bool = false) {
    (phase, core) = (.stopped, nil)
    timers.stop()
    monitor.stop()
    mailbox.close(isCrash: isCrash)
    let responses = requests.failAll(.stopping)
    guard !isCrash else {
      streams.receiver = nil
      return peers.abandon()
    }
    for output in feed.release(through: .max, at: eventLoop.now) { perform(output) }
    peers.stop()
    streams.stop()
    mailbox.deliver(responses)
  }

  // MARK: Turns

  /// Handles an event, performs outputs until none is left, and ends the turn. Closing a connection may call back at once.
  /// Such an event is handled within the present turn.
  func turn<Value>(_ handle: () -> Value) -> Value {
    eventLoop.preconditionInEventLoop()
    guard phase == .idle else {
      if phase == .inTurn { phase = .interrupted }
      return handle()
    }
    phase = .interrupted
    let value = handle()
    while phase == .interrupted {
      phase = .inTurn
      performOutputs()
      endTurn()
    }
    if phase == .inTurn { phase = .idle }
    return value
  }

  /// Feeds the applier, flushes each link's frames in one write, sets the timers and publishes the status.
  private func endTurn() {
    while let output = core?.read({ feed.next(from: &$0, myself: myself, at: eventLoop.now) }) {
      perform(output)
    }
    if feed.nextRelease != nil {
      for output in feed.release(through: requests.awaitedIndex, at: eventLoop.now) { perform(output) }
      if let due = feed.nextRelease { timers.set(.delayedApply, at: due) }
    }
    peers.flush()
    let (pending, failed, isWaiting, awaitsApply) = requests.summary()
    // An idle member does not wake up for sweeps.
    if pending > 0 || isWaiting || !feed.isIdle {
      timers.set(.sweep, in: ClientRequests.sweepInterval)
    }
    mailbox.setAwaitsApply(awaitsApply || feed.hasBacklog)
    guard let summary = core?.raft.summary else { return }
    let leases = requests.leaseDeadline(applyStall: feed.stall(at: eventLoop.now))
    timers.set(
      .raft, at: .uptimeNanoseconds(min(summary.nextDeadline, leases ?? summary.nextDeadline).nanoseconds))
    published.status.withLock {
      ($0.raft, $0.leaderChanges, $0.electionTimeout) = (
        leaders.status, leaders.leaderChanges, summary.electionTimeout
      )
      ($0.commitIndex, $0.appliedIndex, $0.lastLogIndex) = (
        summary.commitIndex, feed.appliedIndex, summary.lastIndex
      )
      ($0.proposalsPending, $0.proposalsFailed) = (pending, failed)
    }
  }

  var now: MonotonicTime { MonotonicTime(eventLoop.now) }
  var myself: MemberID { membership.myself }

  func step(_ input: Input) { core?.raft.step(input, at: now) }

  /// Runs `body` on a copy of `membership`, and keeps that only once its identity is durable. Otherwise `failed` runs.
  func decide<Value>(
    _ body: (inout ClusterMembership, MembershipObservation) -> Value,
    failed: (inout ClusterMembership, any Error) -> Value
  ) -> Value {
    var next = membership
    let value = body(&next, observeMembership())
    do {
      if next.identity != membership.identity {
        try parts.save(next.identity, replacing: membership.identity)
      }
    } catch {
      return failed(&membership, error)
    }
    membership = next
    return value
  }

  func decide(_ body: (inout ClusterMembership, MembershipObservation) -> Void) {
    decide(body) { $0.failedToSave($1) }
  }

  func observeMembership() -> MembershipObservation {
    let applied = parts.applier.appliedMembership.withLock { $0 }
    return MembershipObservation(
      now: now, raft: core?.raft, links: peers.links.map { peers.state(of: $0, at: eventLoop.now) },
      appliedMembership: applied.membership, membershipIndex: applied.index,
      unready: readiness.unreadyMembers(myself: myself))
  }

  func observeReadiness() -> ReadinessTracker.Observation {
    let voters = published.status.withLock { $0.members }.filter { !$0.isLearner }.map(\.id)
    return ReadinessTracker.Observation(
      myself: myself, raft: core?.raft, leader: leaders.status.leader, listedVoters: voters,
      connected: peers.contacts(at: eventLoop.now),
      isMember: membership.isMember, hasCaughtUp: requests.isServing,
      lacksSpace: parts.callbacks.lacksSpace(),
      appliedIndex: feed.isDelayed(as: leaders.status.role) ? nil : feed.appliedIndex, now: now)
  }

  // MARK: Events

  func takeInbox() {
    let taken = mailbox.take()
    for event in taken.events { handle(event) }
    if !taken.reads.isEmpty { requests.add(taken.reads) }
    if !taken.proposals.isEmpty { requests.add(taken.proposals) }
  }

  private func handle(_ event: LoopEvent) {
    let time = eventLoop.now
    let now = MonotonicTime(time)
    switch event {
    case .queryLease(let query): requests.add(query, at: time)
    case .transfer(let transfer): requests.add(transfer, under: core?.raft.membership ?? .none)
    case .proposeAtLevel2(let proposal): requests.add(needingLevel2: proposal, at: time)
    case .changeMembers(let change): requests.add(change)
    case .durable(let ticket):
      core?.read { delays.measureSync(&$0, at: now) }
      core?.raft.step(.persisted(ticket), at: now)
    case .applied(let result):
      applied(
        LogPosition(index: result.position.appliedIndex, term: result.position.appliedTerm), result.system,
        at: time)
      core?.raft.step(.applied(feed.appliedIndex), at: now)
      requests.applied(result, at: time)
      delays.applied()
      monitor.applied(result.position)
      leaders.applied(result.position, at: now)
    case .applyBlocked(let isBlocked): step(.stateMachineBlocked(isBlocked))
    case .spaceChanged: perform(readiness.update(observeReadiness()))
    case .entriesLoaded(let peer, let from, let entries):
      step(.entriesLoaded(for: peer, from: from, entries: entries))
    case .committedEntriesLoaded(let from, let entries):
      if let output = core?.read({ feed.loaded(entries, from: from, &$0, myself: myself, at: time) }) {
        perform(output)
      }
    case .checkpointed(let descriptor):
      let storage = SnapshotTransfers.Storage(
        appliedIndex: feed.appliedIndex, logBytes: parts.callbacks.logSize(),
        keyspaceBytes: parts.keyspace.store.checkpointBytes, downgradeIndex: membership.view.downgradeIndex)
      perform(core?.read { snapshots.checkpointed(descriptor, $0, storage, at: time) } ?? [])
    case .snapshotStreamEnded(let name, let peer):
      perform([.cancel(name: name)] + snapshots.streamEnded(name: name, to: peer, at: time))
    case .snapshotReceived(let snapshot, let leader):
      perform(snapshots.received(snapshot, from: leader, isIgnored: membership.ignores(leader)))
      performOutputs()
    case .snapshotInstalled(let descriptor):
      Failpoints.reach(.snapshotInstalled)
      let (position, system) = (descriptor.position, parts.keyspace.system)
      parts.logger.info(
        "snapshot installed", metadata: MemberEvent.snapshotInstalled.metadata(["index": "\(position.index)"])
      )
      applied(position, system, at: time)
      step(.snapshotInstalled(descriptor))
      requests.installedSnapshot(at: position.index, system: system, now: time)
    case .leasesRead(let stored, let term):
      let timeout = settings.electionTimeout(of: core?.raft.summary)
      requests.leasesRead(stored, term: term, electionTimeout: timeout, at: time)
    case .diagnostics(let promise, let wallClock):
      promise.succeed(
        leaders.diagnostics(
          published.current(appliedIndex: mailbox.appliedIndex), myself: myself,
          progress: core?.raft.progress ?? [],
          unready: readiness.unreadyMembers(myself: myself), clockOffset: wallClock() &- now.nanoseconds))
    }
  }

  private func applied(_ position: LogPosition, _ system: SystemState?, at time: NIODeadline) {
    feed.recordApplied(through: position.index, at: time)
    membership.applied(
      position, system: system, membershipIndex: parts.applier.appliedMembership.withLock { $0.index })
  }

  /// The inbox comes first, so that nothing times out for which a result is waiting.
  private func timerFired(_ name: LoopTimers.Name, lateness: UInt64) {
    takeInbox()
    let time = eventLoop.now
    switch name {
    case .raft: tick(lateness: lateness, at: time)
    case .sweep: requests.expire(at: time)
    case .membershipTick:
      decide { $0.tick($1) }
      timers.set(.membershipTick, in: ClusterMembership.tickInterval)
    case .reconfiguration: membership.invalidate()
    case .readiness:
      let verdict = readiness.closeRound(observeReadiness())
      published.recordRound(of: readiness.monitor)
      perform(verdict)
      peers.sendReports(of: readiness.monitor)
      if let successor = readiness.successor(
        as: leaders.status.role, isTransferring: requests.isTransferring, at: time)
      {
        step(.transferLeadership(to: successor))
      }
      timers.set(.readiness, in: ReadinessTracker.period)
    case .removal: parts.callbacks.onFatal(RemovedMember(name: settings.member.name, id: myself))
    case .delayedApply: break
    }
  }

  private func tick(lateness: UInt64, at time: NIODeadline) {
    guard let core else { return }
    let (stall, now) = (feed.stall(at: time), MonotonicTime(time))
    peers.pingIfDue(at: time)
    let seen = DelayTracker.Observation(
      myself: myself, lateness: lateness, applyStall: feed.isDelayed(as: leaders.status.role) ? nil : stall,
      isTransferring: requests.isTransferring)
    let plan = delays.timerFired(&core.raft, seen, at: now) {
      peers.link(to: $0)?.backlog.explains(silence: $1) == true
    }
    if let plan {
      peers.broadcast(.report(.delays(plan.report)))
      parts.logger.write(plan.transfer.map { $0.warning(naming: membership.name(of: MemberID($0.target))) })
    }
    leaders.step(.tick, &core.raft, at: now)
    requests.timerFired(applyStall: stall)
  }
}
