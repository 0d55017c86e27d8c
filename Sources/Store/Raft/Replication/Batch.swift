/// The entries that a leader last released to its disk and its peers.
///
/// A batch costs every member a sync and several wake-ups, however few entries it has. So newer entries wait
/// and are released together, when this batch is committed or the leader's disk has written it. They would
/// have had to wait for that write anyway. Under load they also wait for their `Crowd`, but at most four times
/// as long as the disk took. For example, if a batch of 16 entries is released at 0 ms and written at 1 ms, an
/// entry that arrives at 3 ms is released once 14 are waiting, or else at 7 ms.
///
/// The leader's disk sets the pace, and not the commit alone, so that distant peers still have several
/// batches in flight. To the protocol, the wait looks like a slow disk and a slow network, so it does not
/// affect safety.
struct Batch: Hashable, Sendable {
  /// A batch with this many entries, or bytes of payload, gains little by growing and is released at once.
  static let full = (entries: 512, bytes: 1 << 20)

  var lastIndex: LogIndex = 0
  var releasedAt = MonotonicTime(nanoseconds: 0)
  /// The nanoseconds from its release until the leader's disk had written it, or nil until then.
  var diskTime: UInt64?
  var crowd = Crowd()
  /// When the first entry after this batch was appended.
  var waitingSince: MonotonicTime?
  /// The bytes of payload that were proposed since this batch was released.
  var waitingBytes = 0
}

extension Raft {
  /// When the waiting entries must be released, or nil if none are waiting.
  var batchDeadline: MonotonicTime? {
    guard let batch = state.leader?.batch, batch.lastIndex < log.lastIndex else { return nil }
    let limit = configuration.maxBatchDelay
    guard let diskTime = batch.diskTime else { return batch.releasedAt.advanced(by: limit) }
    return (batch.waitingSince ?? now).advanced(by: min(limit, 4 * diskTime))
  }

  /// Called after each completed write.
  mutating func noteBatchWritten() {
    guard let batch = state.leader?.batch, batch.diskTime == nil, durability.index >= batch.lastIndex
    else { return }
    state.leader?.batch.diskTime = now.since(batch.releasedAt)
  }

  /// Releases the waiting entries as the next batch if they are due. `isLast` forces it, before stepping
  /// down.
  mutating func releaseBatch(isLast: Bool = false) {
    guard let deadline = batchDeadline, var batch = state.leader?.batch else { return }
    let count = Int(log.lastIndex - batch.lastIndex)
    let outstanding = Int(log.lastIndex - committed)
    batch.waitingSince = batch.waitingSince ?? now
    batch.crowd.observe(outstanding: outstanding, at: now)
    let isFull = count >= Batch.full.entries || batch.waitingBytes >= Batch.full.bytes
    let isDone = batch.diskTime != nil || committed >= batch.lastIndex
    let hasGathered = batch.crowd.hasGathered(count)
    if isFull || isLast || now >= deadline || (isDone && hasGathered) {
      batch.crowd.noteRelease(outstanding: outstanding, hasTimedOut: now >= deadline, at: now)
      batch = Batch(lastIndex: log.lastIndex, releasedAt: now, crowd: batch.crowd)
    }
    state.leader?.batch = batch
  }
}
