internal import StoreConfiguration

/// Decides how much of the log is kept below a checkpoint, for followers that lag.
enum LogRetention {
  /// What is kept however small the keyspace is, if the limits allow it.
  private static let least = (bytes: 16 << 20, entries: UInt64(2000))

  /// Returns a number of entries, going by their mean size. A log much larger than the keyspace is of no use,
  /// because a snapshot is then cheaper.
  static func entries(of count: UInt64, logBytes: Int, keyspaceBytes: Int, limits: Limits) -> UInt64 {
    func fitting(_ bytes: Int) -> UInt64 {
      UInt64(max(0, min(bytes, limits.logKeepBytes))) * max(1, count) / UInt64(max(1, logBytes))
    }
    let useful = max(least.entries, fitting(max(least.bytes, 4 * keyspaceBytes)))
    return min(UInt64(max(0, limits.logKeepEntries)), fitting(limits.logKeepBytes), useful)
  }
}
