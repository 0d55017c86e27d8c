internal import Failpoints
internal import Keyspace
internal import NIOCore
package import Raft

/// The work of checkpointing: it moves the Delta into LMDB, reports the checkpoint so that the log can be
/// compacted up to it, and compacts the keyspace in small steps. A `Checkpointer` decides when.
package struct Checkpointing: Sendable {
  package struct Sinks: Sendable {
    /// Reports a durable checkpoint's position and membership.
    package var checkpointed: @Sendable (LogPosition, Membership) -> Void
    package var failed: @Sendable (any Error) -> Void
    /// Called with the reason when a checkpoint finds no disk space, and with nil once there is space again.
    package var waitsForSpace: @Sendable (String?) -> Void
    /// Called with true when apply must wait for disk space for a checkpoint, and with false when it resumes.
    package var blocksApply: @Sendable (Bool) -> Void
  }

  /// The longest that a change waits for a checkpoint on a quiet member. It bounds the replay after a
  /// restart.
  package static let intervalSeconds = 30
  /// Between two steps of a compaction.
  package static let compactionPauseMilliseconds = 5
  /// Keeps one step's transaction to a few milliseconds, while there is no backlog.
  private static let revisionsPerStep = 512

  let keyspace: Keyspace
  let membership: @Sendable () -> Membership
  let timing: DiskTiming
  let metrics: MemberMetrics
  package var sinks: Sinks

  package var isDeltaFull: Bool { keyspace.store.isDeltaFull }

  /// False when there is no more to do for now.
  package func compactStep(keepsPace: Bool = true) throws -> Bool {
    let started = keyspace.store.isCompactionPending ? NIODeadline.now() : nil
    let hasMore = try keyspace.store.compactStep(maxRevisions: Self.revisionsPerStep, keepsPace: keepsPace)
    if let started { metrics.recordCompactionStep(since: started, isLast: !hasMore) }
    return hasMore
  }

  /// The pause before a checkpoint that found no space is retried.
  package static let spaceRetryMilliseconds = 500

  package func waitsForSpace(_ reason: String?) {
    sinks.waitsForSpace(reason)
  }

  /// See `VersionStore.pretendFull`.
  package func pretendFull(_ isFull: Bool) {
    keyspace.store.pretendFull(isFull)
  }

  package func failed(_ error: any Error) {
    sinks.failed(error)
  }

  package func checkpoint() throws {
    guard keyspace.position.appliedIndex > keyspace.store.checkpointPosition.appliedIndex else { return }
    Failpoints.reach(.checkpointBegun)
    let started = NIODeadline.now()
    // The applier records a membership before it advances the applied index. So one that is read after the
    // checkpoint's position is fixed is never older than that position. It may be newer, which is harmless.
    var membership = Membership.none
    let position = try keyspace.store.checkpoint {
      membership = self.membership()
      return ["membership": membership.encoded]
    }
    timing.checkpointed(NIODeadline.now() - started)
    Failpoints.reach(.checkpointBeforeReport)
    sinks.checkpointed(
      LogPosition(index: position.appliedIndex, term: position.appliedTerm), membership)
  }
}

/// Runs a member's `Checkpointing`, apart from its event loop and its apply thread.
package protocol Checkpointer: Sendable {
  /// Asks for a checkpoint without waiting for one to be due.
  func want()
  /// Blocks the apply thread until the Delta has capacity. Returns false if the member is stopping.
  func awaitCapacity() -> Bool
  /// Makes `awaitCapacity` return when the member stops, so that the apply thread can be joined.
  func endWaiting()
  /// Runs `body` while no checkpoint or compaction is under way; for installing a snapshot.
  func whilePaused(_ body: () throws -> Void) throws
  /// Writes a last checkpoint, and waits for the end.
  func stop()
}
