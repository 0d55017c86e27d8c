internal import Failpoints
internal import Keyspace
package import NIOCore
package import Raft

/// The work of checkpointing: it moves the Delta into LMDB, reports the checkpoint so that the log can be
/// compacted up to it, and compacts the keyspace in small steps. A `CheckpointSchedule` decides when.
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

  let keyspace: Keyspace
  let membership: @Sendable () -> Membership
  let tuning: Tuning
  let timing: DiskTiming
  let metrics: MemberMetrics
  package var sinks: Sinks

  package var isDeltaFull: Bool { keyspace.store.isDeltaFull }
  package var appliedIndex: LogIndex { keyspace.position.appliedIndex }
  package var checkpointIndex: LogIndex { keyspace.store.checkpointPosition.appliedIndex }
  private var hasChanges: Bool { appliedIndex > checkpointIndex }

  package func makeSchedule(at now: NIODeadline) -> CheckpointSchedule {
    CheckpointSchedule(interval: tuning.checkpointInterval, at: now)
  }

  /// Carries out a round, and runs `whenIdle` if it has left no work.
  package func perform(
    _ round: CheckpointSchedule.Round, whenIdle: () throws -> Void = {}
  ) -> CheckpointSchedule.Outcome {
    do {
      if round.checkpoints { try checkpoint() }
      var hasMore = false
      if round.compacts {
        // On a nearly full disk a small step may fit where a large one does not.
        hasMore =
          try (round.checkpoints || keyspace.store.isCompactionPending)
          && compactStep(keepsPace: !round.isRetry)
        if !hasMore { try whenIdle() }
      }
      if round.isRetry { sinks.waitsForSpace(nil) }
      return hasMore ? .compacting : .idle
    } catch StoreError.noSpace(let reason) {
      // The log has what the checkpoint would have, and the applier waits once the Delta is full.
      if !round.isRetry { sinks.waitsForSpace(reason) }
      return .noSpace
    } catch {
      sinks.failed(error)
      return .failed
    }
  }

  /// False when there is no more to do for now.
  private func compactStep(keepsPace: Bool) throws -> Bool {
    let started = keyspace.store.isCompactionPending ? NIODeadline.now() : nil
    let hasMore = try keyspace.store.compactStep(
      maxRevisions: tuning.compactionRevisions, keepsPace: keepsPace)
    if let started { metrics.recordCompactionStep(since: started, isLast: !hasMore) }
    return hasMore
  }

  /// Takes the first step of the next checkpoint now, for the simulator. The round itself reports any error.
  package func freeze() {
    guard hasChanges else { return }
    try? keyspace.store.beginCheckpoint { membership().blobs }
  }

  /// See `VersionStore.pretendFull`.
  package func pretendFull(_ isFull: Bool) {
    keyspace.store.pretendFull(isFull)
  }

  func checkpoint() throws {
    guard hasChanges else { return }
    Failpoints.reach(.checkpointBegun)
    let started = NIODeadline.now()
    // The applier records a membership before it advances the applied index. So one that is read after the
    // checkpoint's position is fixed is never older than that position. It may be newer, which is harmless.
    var membership = Membership.none
    let position = try keyspace.store.checkpoint {
      membership = self.membership()
      return membership.blobs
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
