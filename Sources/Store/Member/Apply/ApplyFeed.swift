internal import NIOCore
internal import Raft

/// Decides which committed entries go to the applier next, and whether they must first be read back from the log.
///
/// Invariant: the applier gets each entry once and in order, unless a snapshot replaces it.
struct ApplyFeed {
  enum Output {
    case apply([Entry])
    /// Read these entries from the log, and pass them to `loaded`.
    case load(ClosedRange<LogIndex>)
  }

  private var queue: ApplyQueue
  private let batchBytes: Int
  /// Nil except in tests: see `Platform.applyDelay`.
  private var delayed: DelayedEntries?

  init(applied: LogIndex, tuning: Tuning, delay: Duration?, now: NIODeadline) {
    queue = ApplyQueue(applied: applied, limit: tuning.applyQueueBytes, now: now)
    batchBytes = tuning.applyBatchBytes
    delayed = delay.map { DelayedEntries(delay: $0) }
  }

  var appliedIndex: LogIndex { queue.applied }
  var isIdle: Bool { queue.isIdle }
  var hasBacklog: Bool { queue.hasBacklog }
  var size: QueueSize { queue.size }

  /// Returns how long the applier has had work without making progress, or nil if it is idle.
  func stall(at now: NIODeadline) -> TimeAmount? { queue.stall(at: now) }

  mutating func commit(through index: LogIndex, at now: NIODeadline) { queue.commit(through: index, at: now) }

  /// Returns nil when nothing is due, or the applier's queue is full.
  mutating func next(from raft: inout Raft, myself: MemberID, at now: @autoclosure () -> NIODeadline)
    -> Output?
  {
    while let due = queue.next {
      let (from, through) = (due.lowerBound, due.upperBound)
      guard let entries = raft.cachedEntries(from: from, through: through, maxBytes: batchBytes) else {
        queue.beginLoad()
        return .load(raft.storedRange(from: from, through: through))
      }
      if let output = submit(entries, myself: myself, at: now) { return output }
    }
    return nil
  }

  mutating func loaded(
    _ entries: [Entry]?, from: LogIndex, _ raft: inout Raft, myself: MemberID, at now: NIODeadline
  ) -> Output? {
    guard queue.endLoad(from: from) else { return nil }
    guard let entries, entries.allSatisfy({ raft.term(at: $0.index) == $0.term }) else {
      preconditionFailure("the disk lacks the committed entries from index \(from) on")
    }
    return submit(entries, myself: myself) { now }
  }

  /// Records a snapshot, and returns the delayed entries, which must not reach the applier after it.
  mutating func submitSnapshot(at index: LogIndex, now: NIODeadline) -> [Output] {
    queue.submitSnapshot(at: index, now: now)
    return release(through: .max, at: now)
  }

  mutating func recordApplied(through index: LogIndex, at now: NIODeadline) {
    queue.recordApplied(through: index, at: now)
  }

  private mutating func submit(_ entries: [Entry], myself: MemberID, at now: () -> NIODeadline) -> Output? {
    queue.submit(entries)
    return delayed?.add(entries, myself: myself, now: now()) == nil ? .apply(entries) : nil
  }

  // MARK: The delay for tests

  /// Whether the applier's lag may be on purpose, and so is no slowness.
  func isDelayed(as role: Role) -> Bool { delayed != nil && role != .leader }

  /// When `release` is next due, or nil if no entries are delayed.
  var nextRelease: NIODeadline? { delayed?.nextDue }

  /// Returns the delayed batches that are due, or that a request waits for.
  mutating func release(through awaited: LogIndex, at now: NIODeadline) -> [Output] {
    var outputs: [Output] = []
    while let entries = delayed?.takeNext(now: now, awaited: awaited) { outputs.append(.apply(entries)) }
    return outputs
  }
}
