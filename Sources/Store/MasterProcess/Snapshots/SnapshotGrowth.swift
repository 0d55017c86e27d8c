/// Decides whether a snapshot is due before its time. The first one of a new cluster is empty, and would otherwise be
/// the only one for a whole interval.
///
/// One is due when the revision has grown tenfold, so a cluster's whole life has only a few of these. One is also due
/// after a restore has raised the revision, because all others are then of a history that has ended.
struct SnapshotGrowth {
  private static let factor: Int64 = 10
  /// Fewer writes are not worth a file.
  private static let minimum: Int64 = 100

  /// Those of the member's snapshots.
  var revisions: [Int64] = []

  /// A snapshot from beyond `revision` is of another history, such as an earlier cluster on this machine.
  func isDue(at revision: Int64) -> Bool {
    let saved = revisions.filter { $0 <= revision }.max() ?? 0
    if revision - saved >= RevisionBump.gap { return true }
    return revision - saved >= Self.minimum && revision / Self.factor >= saved
  }
}
