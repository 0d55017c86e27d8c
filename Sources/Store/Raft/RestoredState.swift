internal import Bytes

/// The state that a member reads from its disk when it starts.
public struct RestoredState: Sendable {
  package var hardState: HardState
  /// The last commit index that was written. It is only a hint, and may be out of date.
  package var commit: LogIndex
  /// The log's compaction point and the membership there. At a member's first start, these are the origin and
  /// the cluster's initial membership. A checkpoint that is ahead of the log stands here, with an empty log.
  package var snapshot: SnapshotDescriptor
  /// The terms of all entries after `snapshot`, oldest first.
  package var termRuns: [TermRun]
  /// The index of the last entry, or `snapshot.position.index` if the log is empty.
  package var lastIndex: LogIndex
  /// All membership entries after `snapshot`, oldest first.
  package var memberships: [MembershipEntry]
  /// The log's last entries up to `lastIndex`, without gaps and as many as fit in the cache. It may be empty.
  package var cachedTail: [Entry]
  /// The applied index of the state machine's durable checkpoint. It is never below `snapshot`.
  package var applied: LogIndex

  package init(
    hardState: HardState, commit: LogIndex, snapshot: SnapshotDescriptor, termRuns: [TermRun],
    lastIndex: LogIndex, memberships: [MembershipEntry], cachedTail: [Entry], applied: LogIndex
  ) {
    self.hardState = hardState
    self.commit = commit
    self.snapshot = snapshot
    self.termRuns = termRuns
    self.lastIndex = lastIndex
    self.memberships = memberships
    self.cachedTail = cachedTail
    self.applied = applied
  }

  /// Creates the state of a member that has run before.
  ///
  /// A state machine's snapshot may be ahead of the log, because entries can be applied before the member's own disk
  /// has them. So first compare the two. If the log neither has an entry at the snapshot's position nor was cut or
  /// discarded exactly there, it ends before the snapshot or contradicts it. Discard it durably, and pass no entries.
  ///
  /// - Parameters:
  ///   - hardState: The last one that a `Persist` had.
  ///   - commit: The last `Persist.commit`, or any lower index.
  ///   - snapshot: Where the state machine starts. Without one, pass `LogPosition.origin` and the initial membership.
  ///   - entries: All entries after the snapshot, without a gap.
  /// - Throws: If the payload of a membership entry is corrupt.
  public init(hardState: HardState, commit: LogIndex, snapshot: SnapshotDescriptor, entries: [Entry])
    throws(MembershipError)
  {
    self.init(
      hardState: hardState, commit: commit, snapshot: snapshot, termRuns: [],
      lastIndex: snapshot.position.index,
      memberships: [], cachedTail: entries, applied: snapshot.position.index)
    for entry in entries {
      precondition(entry.index == lastIndex + 1, "the entries must follow the snapshot without a gap")
      precondition(
        entry.term >= snapshot.position.term, "a log that contradicts the snapshot must be discarded")
      lastIndex = entry.index
      if entry.term != termRuns.last?.term {
        termRuns.append(TermRun(firstIndex: entry.index, term: entry.term))
      }
      if entry.kind == .membership {
        let membership = try Membership(decoding: Array(entry.payload))
        memberships.append(MembershipEntry(index: entry.index, membership: membership))
      }
    }
  }

  /// Creates the state for the first start of a member, in a cluster that is bootstrapped with `membership`.
  public init(initialMembership membership: Membership) {
    self.init(
      hardState: HardState(), commit: 0,
      snapshot: SnapshotDescriptor(position: .origin, membership: membership), termRuns: [], lastIndex: 0,
      memberships: [], cachedTail: [], applied: 0)
  }
}

/// Consecutive entries of one term, from `firstIndex` up to the next run or the end of the log.
package struct TermRun: Hashable, Sendable {
  package var firstIndex: LogIndex
  package var term: Term

  package init(firstIndex: LogIndex, term: Term) {
    self.firstIndex = firstIndex
    self.term = term
  }
}

/// A membership and the index of the entry that holds it.
package struct MembershipEntry: Hashable, Sendable {
  package var index: LogIndex
  package var membership: Membership

  package init(index: LogIndex, membership: Membership) {
    self.index = index
    self.membership = membership
  }
}
