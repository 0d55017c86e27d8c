internal import Keyspace
internal import MemberHealth
internal import NIOCore
internal import Raft

/// A message from another thread to the consensus loop, which takes all that wait at once and in order.
enum LoopEvent: Sendable {
  case queryLease(PendingLeaseQuery)
  case transfer(PendingTransfer)
  case proposeAtLevel2(PendingProposal)
  case changeMembers(PendingMemberChange)
  case durable(PersistTicket)
  case applied(ApplyResult)
  /// Whether the applier is waiting for disk space.
  case applyBlocked(Bool)
  /// The result of `lacksSpace` may have changed.
  case spaceChanged
  case entriesLoaded(for: MemberID, from: LogIndex, entries: [Entry]?)
  case committedEntriesLoaded(from: LogIndex, entries: [Entry]?)
  case checkpointed(SnapshotDescriptor)
  case snapshotStreamEnded(name: UInt64, to: MemberID)
  case snapshotReceived(ReceivedSnapshot, from: MemberID)
  case snapshotInstalled(SnapshotDescriptor)
  case leasesRead([StoredLease], term: Term)
  /// Asks for the loop's part of the diagnostics. The promise fails if the loop stops first.
  case diagnostics(EventLoopPromise<MemberDiagnostics>, wallClock: @Sendable () -> UInt64)
}
