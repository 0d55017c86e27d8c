internal import Bytes
internal import DequeModule

/// Tracks which writes have been handed to storage, and which of them are durable.
///
/// Invariants: tickets complete in order. `index` is at most the log's last index, and up to there the disk
/// holds the same entries as the current log. `hardState` is the one on disk, which OneDurableVotePerTerm
/// relies on.
struct Durability: Hashable, Sendable {
  private struct Pending: Hashable, Sendable {
    let ticket: PersistTicket
    /// The log's last index when this write was issued, lowered if the log has been truncated since.
    var lastIndex: LogIndex
    let hardState: HardState
    var since: MonotonicTime
    let needsSync: Bool
    let bytes: Int
  }

  private(set) var index: LogIndex
  private(set) var hardState: HardState
  /// The ticket that the next write gets.
  private(set) var nextTicket: PersistTicket = 1
  private(set) var handedCommit: LogIndex
  private var handedHardState: HardState
  /// The first entry that has not been handed to storage yet.
  private(set) var unhanded: LogIndex?
  private var pending: Deque<Pending> = []
  /// The payloads of the writes that are not durable yet.
  private(set) var pendingBytes = 0

  var largestPendingBytes: Int { pending.lazy.map(\.bytes).max() ?? 0 }

  init(index: LogIndex, hardState: HardState, commit: LogIndex) {
    self.index = index
    self.hardState = hardState
    handedHardState = hardState
    handedCommit = commit
  }

  /// Returns the ticket whose completion makes `hardState`, the member's current one, durable. That is the
  /// last ticket if the state has been handed to storage already, and otherwise the next.
  func ticket(of hardState: HardState) -> PersistTicket {
    hardState == handedHardState ? nextTicket - 1 : nextTicket
  }

  var isIdle: Bool { pending.isEmpty }

  func hasStalled(for duration: UInt64, at now: MonotonicTime) -> Bool {
    syncWait(at: now).map { $0 >= duration } ?? false
  }

  func syncWait(at now: MonotonicTime) -> UInt64? {
    pending.first(where: \.needsSync).map { now.since($0.since) }
  }

  /// Excludes a pause of this member from the age of pending writes, since it could not have seen them
  /// complete.
  mutating func excuse(_ duration: UInt64) {
    guard duration > 0 else { return }
    for at in pending.indices { pending[at].since = pending[at].since.advanced(by: duration) }
  }

  mutating func appended(from first: LogIndex) {
    unhanded = min(unhanded ?? first, first)
  }

  mutating func truncated(from first: LogIndex) {
    index = min(index, first - 1)
    if let start = unhanded, start >= first { unhanded = nil }
    for at in pending.indices { pending[at].lastIndex = min(pending[at].lastIndex, first - 1) }
  }

  /// Records that the log was replaced by a snapshot that is not durable yet.
  mutating func reset() {
    index = 0
    unhanded = nil
    for at in pending.indices { pending[at].lastIndex = 0 }
  }

  /// Records that the snapshot is durable.
  mutating func installed(at index: LogIndex) {
    self.index = max(self.index, index)
  }

  /// Returns the next write, or nil if storage has been handed everything. A new commit index alone causes a
  /// write only if `writesCommitAlone` is set.
  mutating func nextPersist(
    log: EntryLog, hardState: HardState, commit: LogIndex, writesCommitAlone: Bool, at now: MonotonicTime
  ) -> Persist? {
    let changed = hardState != handedHardState
    guard changed || unhanded != nil || (writesCommitAlone && commit > handedCommit) else { return nil }
    var entries: [Entry] = []
    if let unhanded, unhanded <= log.lastIndex {
      guard let cached = log.cached(from: unhanded, through: log.lastIndex, maxBytes: .max) else {
        preconditionFailure("entries were evicted from the cache before they were durable")
      }
      entries = cached
    }
    let persist = Persist(
      ticket: nextTicket, hardState: changed ? hardState : nil, entries: entries, commit: commit)
    let bytes = entries.reduce(0) { $0 + $1.payload.count }
    pendingBytes += bytes
    pending.append(
      Pending(
        ticket: nextTicket, lastIndex: log.lastIndex, hardState: hardState, since: now,
        needsSync: persist.needsSync, bytes: bytes))
    nextTicket += 1
    handedHardState = hardState
    handedCommit = commit
    unhanded = nil
    return persist
  }

  mutating func persisted(_ ticket: PersistTicket) {
    precondition(ticket < nextTicket, "storage completed a write that was never issued")
    while let first = pending.first, first.ticket <= ticket {
      index = max(index, first.lastIndex)
      hardState = first.hardState
      pendingBytes -= first.bytes
      pending.removeFirst()
    }
  }
}
