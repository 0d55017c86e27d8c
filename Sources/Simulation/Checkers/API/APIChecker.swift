/// Checks that the writes and consistent reads of an `APIHistory` are linearizable, that its lists are snapshots,
/// and that its watches have no gap, repeat or reordering.
///
/// Like `RevisionChecker`, it takes the order from the revisions instead of searching for one, so it needs
/// O(n log n) time, and for each list a look at every name. But that checker is given a log without gaps, and
/// each response names a revision. Here the log is put together from what the clients saw, and the revision of a
/// deletion, a get or a failure has to be inferred.
package enum APIChecker {
  /// Returns at most some dozens of violations of each group, and none if all guarantees hold.
  package static func check(_ history: APIHistory) -> [Violation] {
    let log = ChangeLog(history)
    let writes = WriteAttribution(history, log)
    return log.violations.found + writes.violations.found + APIWatchCheck.check(history, log)
      + SnapshotCheck.check(history, log) + RealTimeCheck.check(history, log, writes)
  }
}
