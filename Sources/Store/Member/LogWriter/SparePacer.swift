internal import WriteAheadLog

/// Keeps the zero-filling of spare segments out of the log's way. At full speed it fills the disk's queue, and every
/// sync waits behind it.
///
/// Beside an idle log it does not wait. Beside small batches it keeps to twice their rate. Beside large batches it
/// stops: they are limited by the disk's bandwidth, and zeros would take more of that than they save in each sync.
struct SparePacer {
  /// The mean size of batches that count as large, and how many make a sample.
  private static let large: (bytes: UInt64, batches: UInt64) = (64 << 10, 8)

  private let metrics: () -> LogMetrics
  private let sleep: () -> Void
  /// The log's bytes up to here are matched by zeros.
  private var matched: UInt64
  private var sampleStart: LogMetrics
  /// The result of the last sample. It outlasts a spare, because a small one is full before a new sample is.
  private var step = SpareStep.fill

  /// `sleep` takes longer than a busy log does from batch to batch.
  init(metrics: @escaping () -> LogMetrics, sleep: @escaping () -> Void) {
    self.metrics = metrics
    self.sleep = sleep
    sampleStart = metrics()
    matched = sampleStart.bytesWritten
  }

  /// Call it when spares are needed again. What the log has written meanwhile calls for no zeros.
  mutating func resume() {
    matched = metrics().bytesWritten
  }

  /// Returns when the log has written another half of `pieceBytes`, or has stopped writing.
  mutating func next(after pieceBytes: Int) -> SpareStep {
    let due = matched + UInt64(pieceBytes / 2)
    var (before, now) = (matched, metrics())
    while now.bytesWritten > before, now.bytesWritten < due {
      sleep()
      (before, now) = (now.bytesWritten, metrics())
    }
    // What the log has written beyond that counts for the next piece, so that filling never falls behind.
    matched = min(now.bytesWritten, due)
    let batches = now.syncs - sampleStart.syncs
    guard batches >= Self.large.batches else { return step }
    step = (now.bytesWritten - sampleStart.bytesWritten) / batches >= Self.large.bytes ? .allocate : .fill
    sampleStart = now
    return step
  }
}
