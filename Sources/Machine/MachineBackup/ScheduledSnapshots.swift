internal import Host
package import MachineState
internal import MasterProcess
internal import StoreConfiguration

/// The snapshots that a master's member has saved on its schedule.
package struct ScheduledSnapshots: Sendable {
  package struct File: Sendable {
    package var path: String
    package var revision: Int64
    /// In seconds since 1970, by a clock that may have been wrong.
    package var modified: Int64
    /// Whether a restore has ended its history.
    var isSuperseded: Bool
  }

  package let directory: String
  package let interval: Duration
  /// The highest revision comes first.
  package let files: [File]
  /// Nil unless the member has run after a restore.
  let history: SnapshotHistory?

  /// Fails if none are scheduled.
  package init?(of machine: Machine) {
    guard let schedule = try? ClusterConfiguration.read(file: machine.layout.storeConfigurationFile).snapshots
    else { return nil }
    // The member runs in the state directory.
    let directory =
      (schedule.directory.hasPrefix("/") ? "" : machine.layout.stateDirectory + "/") + schedule.directory
    let retention = SnapshotRetention(member: machine.configuration.name, keep: schedule.keep)
    let snapshots = ((try? Directories.names(in: directory)) ?? []).compactMap(retention.snapshot(named:))
    let history = SnapshotHistory.read(in: directory, member: machine.configuration.name)
    files = snapshots.sorted(by: >).compactMap { snapshot in
      let path = "\(directory)/\(snapshot.name)"
      // Releases up to 0.4.0 also saved a store at its first revision, which is empty.
      guard snapshot.revision > 1, let status = try? FileStatus(path) else { return nil }
      return File(
        path: path, revision: snapshot.revision, modified: Int64(status.modified.seconds),
        isSuperseded: history?.superseded.contains(snapshot.name) == true)
    }
    (self.directory, interval, self.history) = (directory, schedule.interval, history)
  }
}
