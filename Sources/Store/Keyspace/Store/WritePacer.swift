internal import LMDB

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// Sends a large transaction to the disk in small pieces. LMDB alone would write all of it at the commit, and the
/// log's syncs would wait behind tens of megabytes. This way they wait behind one piece, and the transaction holds
/// only one piece in memory.
struct WritePacer {
  private static let longestPause = Duration.milliseconds(20)

  let pieceBytes: Int
  /// Whether other work waits for the transaction. If not, the disk is left alone after each piece for as long as
  /// the piece took.
  let isUrgent: () -> Bool

  /// Call it between two records, while no key or value of the transaction is held in place.
  func pace(_ tally: ContentTally, _ transaction: borrowing WriteTransaction) throws(LMDBError) {
    guard tally.changedBytes >= pieceBytes else { return }
    tally.changedBytes = 0
    let started = ContinuousClock.now
    try transaction.writeBack()
    if isUrgent() { return }
    usleep(UInt32(min(.now - started, Self.longestPause) / .microseconds(1)))
  }
}

extension VersionStore {
  /// For checkpoints and compaction. The next checkpoint waits for them, and so do all writes once the Delta is full.
  /// A large frozen generation can fill it before the active one is due.
  var pacer: WritePacer {
    WritePacer(pieceBytes: options.pieceBytes) { self.wantsCheckpoint || self.isDeltaFull }
  }
}
