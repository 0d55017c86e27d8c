internal import NIOCore

/// When the next checkpoint is due if nobody asks for one.
///
/// Members apply the same entries, so their Deltas ask for checkpoints at the same moment. All disks would then
/// be busy at once, and no quorum could sync its log quickly. So each member is early by a random amount.
struct CheckpointSchedule {
  /// Under a load that fills the Delta faster, smaller checkpoints would cost throughput.
  private static let shortestInterval = TimeAmount.seconds(3)

  private let earliest: NIODeadline
  private let deadline: NIODeadline
  private let dueBytes: Int

  /// `jitter` is between 0 and 1. With 0, this is due when the Delta asks anyway, or after the whole interval.
  init(lastCheckpoint: NIODeadline, deltaLimit: Int, jitter: Double) {
    precondition((0...1).contains(jitter))
    earliest = lastCheckpoint + Self.shortestInterval
    let seconds = Double(Checkpointing.intervalSeconds) * (1 - jitter / 5)
    deadline = lastCheckpoint + .milliseconds(Int64(seconds * 1000))
    dueBytes = Int(Double(deltaLimit / 4) * (1 - jitter / 2))
  }

  func isDue(at now: NIODeadline, deltaBytes: Int) -> Bool {
    now >= deadline || (now >= earliest && deltaBytes >= dueBytes)
  }
}
