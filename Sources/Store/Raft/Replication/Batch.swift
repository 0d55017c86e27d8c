/// The entries that a leader last released to its disk and its peers.
///
/// A batch costs every member a sync and several wake-ups, however few entries it has. So newer entries wait and
/// leave together: until the leader's disk has written this batch, which they would wait for anyway, or until it is
/// committed. After a crowded batch they wait as long again as the disk took, which halves the syncs under load.
///
/// The clock is the leader's disk and not the commit, so that distant peers still get a pipeline. An entry that finds
/// the leader idle never waits. To the protocol, waiting is the same as a slow disk and a slow network.
struct Batch: Sendable {
  /// From so many entries on, more are likely to follow at once.
  static let crowded = 8
  /// So many entries, or bytes of payload, gain little from further company, and do not wait.
  static let full = (entries: 256, bytes: 512 << 10)

  var lastIndex: LogIndex = 0
  var isCrowded = false
  var releasedAt = MonotonicTime(nanoseconds: 0)
  /// When the next batch leaves at the latest.
  var deadline = MonotonicTime(nanoseconds: 0)
  /// Payloads proposed since.
  var waitingBytes = 0
}

extension Raft {
  /// When the entries that wait are due; nil if none do.
  var batchDeadline: MonotonicTime? {
    guard case .leader(let leader) = state, leader.batch.lastIndex < log.lastIndex else { return nil }
    return leader.batch.deadline
  }

  /// The disk has completed a write.
  mutating func shortenBatchDeadline() {
    guard let batch = state.leader?.batch, durability.index >= batch.lastIndex else { return }
    let linger = batch.isCrowded ? now.since(batch.releasedAt) : 0
    state.leader?.batch.deadline = min(batch.deadline, now.advanced(by: linger))
  }

  /// Makes the waiting entries the next batch, if it is their turn or there will be no other.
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
