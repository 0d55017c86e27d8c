internal import Bytes
package import Raft

/// What a member keeps across a crash.
package struct Disk: Hashable, Sendable {
  package var hardState = HardState()
  package var commit: LogIndex = 0
  /// The log's compaction point, after which `entries` follow without a gap.
  package var snapshot: SnapshotDescriptor
  package var entries: [Entry] = []
  /// The state machine's last checkpoint. It is written apart from the log, and may be ahead of it.
  var checkpoint: SnapshotDescriptor

  package init(snapshot: SnapshotDescriptor) {
    self.snapshot = snapshot
    checkpoint = snapshot
  }

  var lastIndex: LogIndex { entries.last?.index ?? snapshot.position.index }

  func position(at index: LogIndex) -> LogPosition? {
    index == snapshot.position.index ? snapshot.position : read(index...index)?.first?.position
  }

  /// Whether the log has this committed entry, or the checkpoint covers it.
  func has(_ entry: LogPosition) -> Bool {
    entry.index <= checkpoint.position.index || position(at: entry.index) == entry
  }

  /// Returns as many of these entries as the log has, or nil if it lacks the first.
  func read(_ range: ClosedRange<LogIndex>) -> [Entry]? {
    let cut = snapshot.position.index
    guard range.lowerBound > cut, range.lowerBound <= lastIndex else { return nil }
    return Array(entries.dropFirst(Int(range.lowerBound - cut - 1)).prefix(range.count))
  }

  package mutating func take(_ write: Persist) {
    if let state = write.hardState { hardState = state }
    if let first = write.entries.first {
      while let last = entries.last, last.index >= first.index { entries.removeLast() }
      entries += write.entries
    }
    commit = max(commit, min(write.commit, lastIndex))
  }

  mutating func cut(to descriptor: SnapshotDescriptor) {
    entries.removeAll { $0.index <= descriptor.position.index }
    snapshot = descriptor
  }

  mutating func reset(to descriptor: SnapshotDescriptor) {
    entries = []
    snapshot = descriptor
  }

  /// Discards a log that ends before the checkpoint or contradicts it, as `RecoveredLog.reconciled` does.
  mutating func reconcile() {
    if position(at: checkpoint.position.index) != checkpoint.position { reset(to: checkpoint) }
  }

  /// What Raft starts from, with at most `cached` entries in memory.
  package func restored(cached: Int = 3) -> RestoredState {
    var runs: [TermRun] = []
    var memberships: [MembershipEntry] = []
    for entry in entries {
      if runs.last?.term != entry.term { runs.append(TermRun(firstIndex: entry.index, term: entry.term)) }
      if let membership = entry.membership {
        memberships.append(MembershipEntry(index: entry.index, membership: membership))
      }
    }
    return RestoredState(
      hardState: hardState, commit: commit, snapshot: snapshot, termRuns: runs, lastIndex: lastIndex,
      memberships: memberships, cachedTail: entries.suffix(cached),
      applied: max(snapshot.position.index, checkpoint.position.index))
  }
}

extension Entry {
  var membership: Membership? { kind == .membership ? try? Membership(decoding: payload.array) : nil }
}
