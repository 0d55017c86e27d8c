package import Keyspace
package import NIOCore

/// A member's constants that no setting changes. The simulator shrinks them, so that a run of a minute with a few
/// small keys reaches what takes a real cluster hours or gigabytes.
package struct Tuning: Sendable {
  package var leases = LeaseTiming()
  /// See `RaftConfiguration.maxCachedBytes`.
  package var cachedEntryBytes = 16 << 20
  /// The limit on the payloads that the applier gets at once. A single entry may exceed it.
  package var applyBatchBytes = 8 << 20
  /// The applier gets no further batch while it has this much to do.
  package var applyQueueBytes = 64 << 20
  /// An event loop gets no further events while so many bytes of them wait for it.
  package var watchFeedBytes = 64 << 20
  /// The longest that a change waits for a checkpoint on a quiet member. It bounds the replay after a restart.
  package var checkpointInterval = TimeAmount.seconds(30)
  /// Keeps the transaction of one step of a compaction to a few milliseconds, while there is no backlog.
  package var compactionRevisions = 512
  package var steps = StepSizes()

  package init() {}
}
