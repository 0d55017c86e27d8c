/// The `[snapshots]` section: snapshots that are saved on a schedule.
package struct SnapshotConfiguration: Hashable, Sendable {
  /// A relative path is resolved from the working directory of the process.
  package var directory: String
  /// The time between two snapshots.
  package var interval: Duration
  /// How many snapshots are retained; at least 1.
  package var keep: Int

  package init(directory: String, interval: Duration = .seconds(3600), keep: Int = 24) {
    self.directory = directory
    self.interval = interval
    self.keep = keep
  }
}
