internal import Bytes
internal import DequeModule
internal import NIOCore
internal import Raft

/// Tracks the committed entries on their way to the applier, and bounds the memory that they take.
///
/// An applier can be slower than the log for any length of time, as on a full disk. It gets entries only while it has
/// less than `limit` bytes to do. The others stay in the log, and are read back if Raft has evicted them. For example,
/// with index 900 committed, 100 applied and a queue that is full at 160, `next` is nil. Once 120 is applied, it is
/// 161...900, of which the caller submits one batch before it asks again.
///
/// Invariants: `applied <= submitted <= committed`, and none decreases. Each entry is submitted once and in order,
/// unless a snapshot replaces it. At most one read of the log is under way.
struct ApplyQueue {
  /// The approximate bytes of memory that an entry takes in addition to its payload.
  private static let entryOverhead = 64

  private let limit: Int
  private var committed: LogIndex
  private var submitted: LogIndex
  private(set) var applied: LogIndex
  private var batches = Deque<(last: LogIndex, bytes: Int)>()
  private var bytes = 0
  private var isLoading = false
  /// When the applier last made progress, or got work while it was idle.
  private var progressAt: NIODeadline

  init(applied: LogIndex, limit: Int, now: NIODeadline) {
    precondition(limit > 0, "the applier's queue must have room for a batch")
    (committed, submitted, self.applied) = (applied, applied, applied)
    self.limit = limit
    progressAt = now
  }

  var isIdle: Bool { applied == committed }

  /// Whether committed entries wait for room in the queue, or for a read of the log.
  var hasBacklog: Bool { submitted < committed }

  /// The entries from which the next batch is due, or nil if none is.
  var next: ClosedRange<LogIndex>? {
    hasBacklog && !isLoading && bytes < limit ? submitted + 1...committed : nil
  }

  var size: QueueSize { QueueSize(name: "apply", bytes: bytes - (batches.last?.bytes ?? 0), limit: limit) }

  /// Returns how long the applier has had work without making progress, or nil if it is idle.
  func stall(at now: NIODeadline) -> TimeAmount? { isIdle ? nil : now - progressAt }

  mutating func commit(through index: LogIndex, at now: NIODeadline) {
    precondition(index >= committed, "the commit index must not decrease")
    if isIdle { progressAt = now }
    committed = index
  }

  /// Records a batch, which must be the start of `next`.
  mutating func submit(_ entries: [Entry]) {
    guard let due = next, entries.first?.index == due.lowerBound, entries.count <= due.count else {
      preconditionFailure("the applier was given other entries than those that are due")
    }
    submitted += UInt64(entries.count)
    let size = entries.reduce(0) { $0 + $1.payload.count + Self.entryOverhead }
    batches.append((submitted, size))
    bytes += size
  }

  mutating func beginLoad() {
    precondition(next != nil, "no entries are due")
    isLoading = true
  }

  /// Returns whether the entries that were read are still due. A snapshot may have replaced them meanwhile.
  mutating func endLoad(from index: LogIndex) -> Bool {
    precondition(isLoading, "no read of the log was under way")
    isLoading = false
    return index == submitted + 1
  }

  /// Records a snapshot, which the applier gets in place of all entries up to `index` that it does not have yet.
  mutating func submitSnapshot(at index: LogIndex, now: NIODeadline) {
    commit(through: index, at: now)
    submitted = index
  }

  mutating func recordApplied(through index: LogIndex, at now: NIODeadline) {
    precondition((applied...submitted).contains(index), "the applier reported an index that it was not given")
    applied = index
    progressAt = now
    while let first = batches.first, first.last <= index {
      bytes -= first.bytes
      batches.removeFirst()
    }
  }
}
