internal import NIOCore

/// Decides when a member returns the memory that a burst of writes, a compaction or a check has left behind.
///
/// Memory that is returned must be faulted in again, so nothing is returned while writes keep coming, and reads
/// alone never cause it: they would map the same pages again at once.
struct MemoryRelease {
  enum Step: Equatable {
    /// Let the allocator return what has been free for long. It does so only when it is called.
    case decay
    /// Return all that is not in use, after a checkpoint if `checkpoints`, and then call `released`.
    case release(checkpoints: Bool)
  }

  static let periodMilliseconds = 1000
  /// A member is quiet if its Delta grows by less than this in a period.
  private static let quietBytes = 256 << 10
  /// A Delta of this size is worth a checkpoint of its own.
  private static let checkpointBytes = 1 << 20
  /// Growth of the resident memory that is worth a release.
  private static let growthBytes = 8 << 20

  private var periodStart: NIODeadline
  private var deltaBytes = 0
  private var checkpointIndex: UInt64 = 0
  /// As of the last release.
  private var maintenanceCount = 0
  /// The least since the last release.
  private var residentBytes = 0

  init(at now: NIODeadline) {
    periodStart = now
  }

  /// Returns what to do now. `residentBytes` is called at most once a period.
  mutating func step(
    at now: NIODeadline, deltaBytes: Int, checkpointIndex: UInt64, maintenanceCount: Int,
    residentBytes: () -> Int
  ) -> Step? {
    guard now - periodStart >= .milliseconds(Int64(Self.periodMilliseconds)) else { return nil }
    let isQuiet = checkpointIndex == self.checkpointIndex && deltaBytes - self.deltaBytes < Self.quietBytes
    periodStart = now
    self.deltaBytes = deltaBytes
    self.checkpointIndex = checkpointIndex
    let checkpoints = deltaBytes >= Self.checkpointBytes
    guard isQuiet, checkpoints || maintenanceCount != self.maintenanceCount else { return .decay }
    let resident = residentBytes()
    self.residentBytes = min(self.residentBytes, resident)
    return resident - self.residentBytes >= Self.growthBytes ? .release(checkpoints: checkpoints) : .decay
  }

  /// `residentBytes` is nil after an incomplete release, which is then repeated after the next maintenance.
  mutating func released(maintenanceCount: Int, residentBytes: Int?) {
    self.maintenanceCount = maintenanceCount
    if let residentBytes { self.residentBytes = residentBytes }
  }
}
