package import NIOCore

/// Decides when a checkpointer works, and what it then does. Its driver, a thread or the simulator, waits until
/// `wakeTime`, calls `begin`, passes the round to `Checkpointing.perform`, and reports the outcome to `finish`.
///
/// A checkpoint is made when one is wanted, and otherwise one interval after the last. A compaction proceeds in small
/// steps with pauses between them. On a full disk the checkpoint is retried twice a second, however often it is wanted.
///
/// Invariants: rounds do not overlap, and none follows a failure. A request is never lost: one that arrives during a
/// round makes the next round due at once.
package struct CheckpointSchedule: Sendable {
  package struct Round: Equatable, Sendable {
    package let checkpoints: Bool
    /// The last round before a stop does not compact.
    package let compacts: Bool
    /// Whether the previous round found no disk space.
    package let isRetry: Bool
  }

  package enum Outcome: Equatable, Sendable {
    case idle
    /// A compaction has more steps.
    case compacting
    case noSpace
    case failed
  }

  private static let compactionPause = TimeAmount.milliseconds(5)
  private static let spaceRetry = TimeAmount.milliseconds(500)
  private static let idlePause = TimeAmount.milliseconds(Int64(MemoryRelease.periodMilliseconds))

  private let interval: TimeAmount
  private var checkpointDue: NIODeadline
  /// The highest applied index for which a checkpoint was requested since the last round began.
  private var wanted: UInt64?
  private var last: (outcome: Outcome, at: NIODeadline)
  /// The round that is under way.
  package private(set) var round: Round?

  package init(interval: TimeAmount, at now: NIODeadline) {
    self.interval = interval
    checkpointDue = now + interval
    // A crash may have interrupted a compaction.
    last = (.compacting, now)
  }

  package var lacksSpace: Bool { last.outcome == .noSpace }

  /// When the next round is due, or nil during a round and after a failure.
  package var wakeTime: NIODeadline? {
    guard round == nil else { return nil }
    switch last.outcome {
    case .failed: return nil
    case .noSpace: return last.at + Self.spaceRetry
    case _ where wanted != nil: return last.at
    case .compacting: return last.at + Self.compactionPause
    case .idle: return min(last.at + Self.idlePause, checkpointDue)
    }
  }

  /// Threads read their index before they take the driver's lock, so a lower one can arrive later.
  package mutating func want(_ appliedIndex: UInt64) { wanted = max(wanted ?? 0, appliedIndex) }

  package mutating func begin(at now: NIODeadline, checkpointIndex: UInt64, isLast: Bool = false) -> Round {
    precondition(wakeTime != nil, "a round of checkpointing began during another, or after a failure")
    // A request that was made just before the last checkpoint froze the Delta is met already.
    let isWanted = wanted.take() ?? 0 > checkpointIndex
    let round = Round(
      checkpoints: isWanted || isLast || lacksSpace || now >= checkpointDue, compacts: !isLast,
      isRetry: lacksSpace)
    self.round = round
    return round
  }

  package mutating func finish(_ outcome: Outcome, at now: NIODeadline) {
    guard let round = round.take() else { preconditionFailure("no round of checkpointing was under way") }
    if round.checkpoints { checkpointDue = now + interval }
    last = (outcome, now)
  }
}
