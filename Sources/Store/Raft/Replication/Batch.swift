/// The entries that a leader last released to its disk and its peers.
///
/// A batch costs every member a sync and several wake-ups, however few entries it has. So newer entries wait
/// and are released together, when this batch is committed or the leader's disk has written it. They would
/// have had to wait for that write anyway. After a crowded batch, the commit does not release them, and they
/// wait twice as long as the disk took, which halves the syncs under load. For example, if a batch of 20
/// entries is released at 0 ms and written at 1 ms, the next is released at 2 ms.
///
/// The leader's disk sets the pace, and not the commit alone, so that distant peers still have several
/// batches in flight. An entry that finds the leader idle never waits. To the protocol, the wait looks like a
/// slow disk and a slow network, so it does not affect safety.
struct Batch: Sendable {
  /// A batch with at least this many entries is crowded: more proposals are likely to follow at once.
  static let crowded = 8
  /// A batch with this many entries, or bytes of payload, gains little by growing and is released at once.
  static let full = (entries: 256, bytes: 512 << 10)

  var lastIndex: LogIndex = 0
  var isCrowded = false
  var releasedAt = MonotonicTime(nanoseconds: 0)
  /// The latest time at which the next batch is released.
  var deadline = MonotonicTime(nanoseconds: 0)
  /// The bytes of payload that were proposed since this batch was released.
  var waitingBytes = 0
}

extension Raft {
  /// When the waiting entries must be released, or nil if none are waiting.
  var batchDeadline: MonotonicTime? {
    guard case .leader(let leader) = state, leader.batch.lastIndex < log.lastIndex else { return nil }
    return leader.batch.deadline
  }

  /// Brings the next batch forward if the disk has written the last one. Called after each completed write.
  mutating func shortenBatchDeadline() {
    guard let batch = state.leader?.batch, durability.index >= batch.lastIndex else { return }
    let linger = batch.isCrowded ? now.since(batch.releasedAt) : 0
    state.leader?.batch.deadline = min(batch.deadline, now.advanced(by: linger))
  }

  /// Releases the waiting entries as the next batch if they are due. `isLast` forces it, before stepping
  /// down.
  mutating func releaseBatch(isLast: Bool = false) {
    guard let batch = state.leader?.batch, batch.lastIndex < log.lastIndex else { return }
    let count = log.lastIndex - batch.lastIndex
    let isFull = count >= Batch.full.entries || batch.waitingBytes >= Batch.full.bytes
    let isDue = now >= batch.deadline || (committed >= batch.lastIndex && !batch.isCrowded)
    guard isFull || isDue || isLast else { return }
    state.leader?.batch = Batch(
      lastIndex: log.lastIndex, isCrowded: count >= Batch.crowded, releasedAt: now,
      deadline: now.advanced(by: configuration.maxBatchDelay))
  }
}
