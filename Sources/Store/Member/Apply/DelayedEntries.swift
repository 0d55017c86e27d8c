internal import Bytes
internal import DequeModule
internal import NIOCore
internal import Raft

/// Committed entries that a test keeps from the applier for a while: see `Platform.applyDelay`.
///
/// Invariant: batches leave in the order in which they were added, which is the order of the log.
struct DelayedEntries {
  private let delay: TimeAmount
  private var batches = Deque<(entries: [Entry], due: NIODeadline)>()
  /// The last entry that this member proposed. A client probably waits for it.
  private var lastOwnIndex: LogIndex = 0

  init(delay: Duration) {
    self.delay = TimeAmount(delay)
  }

  var nextDue: NIODeadline? { batches.first?.due }

  /// Adds a batch, which must not be empty, and returns when it is due.
  mutating func add(_ entries: [Entry], myself: MemberID, now: NIODeadline) -> NIODeadline {
    for entry in entries {
      guard case .command = entry.kind, let envelope = try? CommandEnvelope.decode(entry.payload) else {
        continue
      }
      if envelope.origin == myself { lastOwnIndex = entry.index }
    }
    batches.append((entries: entries, due: now + delay))
    return now + delay
  }

  /// Removes and returns the first batch if it is due, or is needed to apply `awaited` or an entry that this
  /// member proposed.
  mutating func takeNext(now: NIODeadline, awaited: LogIndex) -> [Entry]? {
    guard let first = batches.first, first.due <= now || first.entries[0].index <= max(awaited, lastOwnIndex)
    else { return nil }
    return batches.removeFirst().entries
  }
}
