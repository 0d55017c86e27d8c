internal import Failpoints
internal import Keyspace
internal import Logging
internal import MemberHealth
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import StoreConfiguration
internal import Synchronization

extension ConsensusLoop {
  var appliedIndex: LogIndex { applyQueue.applied }

  /// Passes committed entries to the apply thread, as far as its queue has room.
  func feedApplier() {
    let maxBytes = parts.tuning.applyBatchBytes
    while let due = applyQueue.next, let core {
      let (from, through) = (due.lowerBound, due.upperBound)
      if let entries = core.read({ $0.cachedEntries(from: from, through: through, maxBytes: maxBytes) }) {
        submitToApplier(entries)
      } else {
        applyQueue.beginLoad()
        let stored = core.raft.storedRange(from: from, through: through)
        parts.platform.readsBack(through: stored.upperBound)
        parts.loader.load(stored, maxBytes: maxBytes) {
          [weak self] in self?.post(.committedEntriesLoaded(from: from, entries: $0))
        }
      }
    }
  }

  func committedEntriesLoaded(_ entries: [Entry]?, from: LogIndex) {
    guard applyQueue.endLoad(from: from), let core else { return }
    guard let entries, core.read({ raft in entries.allSatisfy { raft.contains($0.position) } }) else {
      preconditionFailure("the disk lacks the committed entries from index \(from) on")
    }
    submitToApplier(entries)
  }

  private func submitToApplier(_ entries: [Entry]) {
    applyQueue.submit(entries)
    restoreDowngradeMarker(before: entries)
    if delayedEntries == nil { parts.applier.submit(.entries(entries)) } else { delayApply(of: entries) }
  }

  /// Handles the apply thread's result for one batch.
  func applied(_ news: ApplyResult) {
    let position = news.position
    applyQueue.recordApplied(through: position.appliedIndex, at: eventLoop.now)
    // The result may have waited in the inbox, so only the timer measures the applier. This makes the window count.
    delays?.record(0, for: .apply)
    for change in news.leaseChanges { lessor.apply(change, at: now) }
    let isNewTerm = position.appliedTerm > appliedTerm
    if isNewTerm { appliedTerm = position.appliedTerm }
    step(.applied(appliedIndex))
    if isNewTerm { retryVoid(before: appliedTerm) }
    followApplied(system: news.system)
    if isNewTerm { reconcile() }
    monitor?.applied(position)
    leadership.applied(revision: position.revision, term: position.appliedTerm, at: now.nanoseconds)
    promoteLeasesIfReady()
    completeAppliedReads()
  }

  /// Compacts the log up to a durable checkpoint, but keeps a tail from which a lagging follower can catch
  /// up.
  func cutLog(below checkpoint: SnapshotDescriptor) {
    guard let core else { return }
    // The checkpoint may be reported before the apply thread's result for the same entries.
    let newest =
      Planted.has(.cutsBeyondCheckpoint) ? appliedIndex : min(checkpoint.position.index, appliedIndex)
    let keep = entriesToKeep(lastIndex: core.raft.lastIndex, firstIndex: core.raft.firstIndex)
    var index = newest > keep ? min(newest - keep, snapshotPin ?? .max) : 0
    // The previous release cannot decode the entries up to a downgrade, so nobody may be sent those any more.
    if let downgrade = view.downgradeIndex, newest >= downgrade { index = max(index, downgrade) }
    guard index >= core.raft.firstIndex, let term = core.raft.term(at: index) else { return }
    let cut = LogPosition(index: index, term: term)
    step(.logCut(SnapshotDescriptor(position: cut, membership: checkpoint.membership)))
    parts.logWriter.submit(.cut(cut))
  }

  private func entriesToKeep(lastIndex: LogIndex, firstIndex: LogIndex) -> UInt64 {
    LogRetention.entries(
      of: lastIndex >= firstIndex ? lastIndex - firstIndex + 1 : 0, logBytes: parts.logSize(),
      keyspaceBytes: parts.keyspace.store.checkpointBytes, limits: parts.configuration.limits)
  }

  /// The entries after a snapshot in transit must be kept, or its receiver would need another snapshot at
  /// once. This no longer holds back compaction once the log has four times its usual size.
  private var snapshotPin: LogIndex? {
    snapshots.removeExpiredPins(now: eventLoop.now)
    guard parts.logSize() < 4 * parts.configuration.limits.logKeepBytes else { return nil }
    return snapshots.lowestPin
  }

  // MARK: The delay for tests

  /// The index up to which entries are not delayed: all of them on a leader or while a request waits for the
  /// applied state, and otherwise those that a linearizable read needs.
  var awaitedIndex: LogIndex {
    if status.role == .leader || !waiters.isEmpty { return .max }
    // A proposal that was lost with its leader is retried only once an entry of the new term is applied.
    if appliedTerm < status.term, parts.pending.count > 0 { return .max }
    return reads.unapplied.last?.index ?? serviceStart.awaitedIndex ?? 0
  }

  /// Holds a batch back. The end of each turn releases the batches that are due or awaited.
  func delayApply(of entries: [Entry]) {
    let (myself, now) = (myself, eventLoop.now)
    guard let due = delayedEntries?.add(entries, myself: myself, now: now) else { return }
    eventLoop.scheduleTask(deadline: due) {
      if !self.hasStopped { self.drain() }
    }
  }

  func releaseDelayedEntries(through awaited: LogIndex) {
    guard delayedEntries != nil else { return }
    let now = eventLoop.now
    while let entries = delayedEntries?.takeNext(now: now, awaited: awaited) {
      parts.applier.submit(.entries(entries))
    }
  }

  // MARK: Snapshots

  func sendSnapshot(to peer: MemberID) {
    guard let target = peers.link(toSlotOf: peer)?.target else {
      return step(.snapshotStreamEnded(to: peer))
    }
    let (applier, name) = (parts.applier, newRequestID())
    let order = SnapshotOrder(
      target: target.address, usesTLS: target.usesTLS, hello: hello(to: peer, .snapshot), term: status.term,
      name: name, membership: { applier.appliedMembership.withLock { $0.membership } })
    snapshots.beginStream(name, to: peer, pinning: parts.checkpointIndex(), cancellation: order.cancellation)
    parts.snapshots.send(order) { [weak self] in self?.post(.snapshotStreamEnded(name: name, to: peer)) }
  }

  func receiveSnapshot(over connection: PeerListener.Connection, from peer: MemberID) {
    guard !identityState.conflicts(with: peer) else { return connection.close() }
    snapshots.receiver?.take(connection, from: peer)
  }

  /// The end of a replaced stream is ignored. Raft would take it for the end of its successor and replace that too,
  /// and so on for ever.
  func snapshotStreamEnded(name: UInt64, to peer: MemberID) {
    guard snapshots.endStream(name, to: peer, now: eventLoop.now) else { return }
    step(.snapshotStreamEnded(to: peer))
  }

  func received(_ snapshot: ReceivedSnapshot, from leader: MemberID) {
    guard !identityState.conflicts(with: leader) else { return snapshot.discard() }
    snapshots.pendingInstall?.discard()
    snapshots.pendingInstall = snapshot
    step(.snapshotReceived(snapshot.descriptor, from: leader, term: snapshot.term))
    // If Raft wants this snapshot, the install must begin before another one replaces it.
    endTurn()
  }

  /// Replaces the keyspace with the snapshot, and then resets the log. A crash in between leaves a checkpoint
  /// that is ahead of the log, which the next start handles.
  func install(_ descriptor: SnapshotDescriptor) {
    guard let snapshot = snapshots.pendingInstall, snapshot.descriptor == descriptor else {
      return parts.onFatal(InternalFault("the snapshot to install has not been received"))
    }
    snapshots.pendingInstall = nil
    Failpoints.reach(.snapshotBeforeInstall)
    // Older entries must not reach the applier after the snapshot.
    releaseDelayedEntries(through: .max)
    applyQueue.submitSnapshot(at: descriptor.position.index, now: eventLoop.now)
    restoreDowngradeMarker(before: nil)
    let logWriter = parts.logWriter
    parts.applier.submit(
      .install(path: snapshot.path, descriptor) { [self] in
        Failpoints.reach(.snapshotBeforeReset)
        logWriter.submit(.reset(descriptor.position) { [self] in post(.snapshotInstalled(descriptor)) })
      })
  }

  func snapshotInstalled(_ descriptor: SnapshotDescriptor) {
    Failpoints.reach(.snapshotInstalled)
    logger.info(
      "snapshot installed",
      metadata: MemberEvent.snapshotInstalled.metadata(["index": "\(descriptor.position.index)"]))
    applyQueue.recordApplied(through: descriptor.position.index, at: eventLoop.now)
    // It can no longer be known whether the snapshot includes this member's pending proposals.
    for proposal in parts.pending.takeAll() { fail(proposal, .timedOutLeaderLost) }
    step(.snapshotInstalled(descriptor))
    followApplied(system: parts.keyspace.system)
    completeAppliedReads()
  }
}

/// An error that only a bug in Tern can cause.
struct InternalFault: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) {
    self.description = "internal error: \(description); please report this as a bug"
  }
}
