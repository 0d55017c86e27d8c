internal import Archive
internal import Backup
internal import BackupFile
internal import Configuration
internal import FoundationEssentials
package import Host
internal import KubeClient
package import KubeObject
internal import MachineMembership
package import MachineState
internal import SnapshotFile

/// A verified file of `tern backup`.
package struct ClusterBackup: Sendable {
  /// Tern's own keys that a restored store has. The record of the CAs stays, so that a rotation can be completed,
  /// the next two are written anew, and the rest let the archive go on.
  /// A test refuses a key under /tern/ that is neither here nor dropped.
  static let keptKeys = [
    "/tern/cluster/cas", SettingsStore.key, LastBackup.key, ArchiveRecords.lineageKey, ArchiveStatus.key,
    BackupSchedule.key,
  ]
  /// What belonged to the lost machines or to an operation that they had begun: the holder of the floating address,
  /// an upgrade, and the leases of the API servers. A master's token may have been used since the backup.
  ///
  /// Not all of /tern/ is dropped, because an owner's `--etcd-prefix` may lie there. The API servers' write receipt
  /// and epoch can stay: only their history is read, and a restore compacts that.
  static let droppedPrefixes = [
    "/tern/addresses/", "/tern/cluster/upgrade", "/tern/cluster/cas/confirmed/", "/registry/masterleases/",
    "/registry/secrets/kube-system/master-token-", ArchiveRecords.holderKey,
  ]

  private let file: String
  private let passphrase: String?
  private let manifest: BackupManifest
  private let sha256: [UInt8]

  /// With the masters of the time of the backup.
  package var settings: ClusterSettings { manifest.settings }
  package var keys: SharedKeys { manifest.keys }
  /// Those of the `MachineConfiguration` of the master that made the backup.
  package var arguments: [MachineConfiguration.Role: [String]] { manifest.arguments }
  /// The absolute paths in `arguments`. Their files are not in the backup.
  package var namedPaths: [String] { manifest.namedPaths }
  package var time: Timestamp { manifest.time }

  /// Reads and verifies the whole file, and writes nothing.
  package init(file: String, passphrase: String?) throws(CommandFailure) {
    self.file = file
    self.passphrase = passphrase
    do {
      let content = try BackupReader(path: file, passphrase: passphrase).read()
      (manifest, sha256) = (try BackupManifest.parse(content.manifest), content.sha256)
    } catch {
      throw Self.failure(error, in: file)
    }
  }

  /// Writes the data directory of the machine's member, which must be empty or hold an interrupted restore. The
  /// store gets the master's copy of the settings, or else the service would configure the lost masters again.
  package func restoreStore(for machine: Machine, as user: ServiceUser) async throws {
    try await restoreStore(for: machine, as: user, replacing: false)
  }

  /// As `restoreStore`, in place of the data that the stopped member has. A file that lies beside that data does not
  /// count as the cluster's last backup.
  package func replaceStore(for machine: Machine, as user: ServiceUser) async throws {
    try await restoreStore(for: machine, as: user, replacing: true)
  }

  private func restoreStore(for machine: Machine, as user: ServiceUser, replacing: Bool) async throws {
    try await BlockingThread.run {
      do {
        // Only root may be able to open the backup.
        let reader = try BackupReader(path: file, passphrase: passphrase)
        try user.accessingFiles { try restoreStore(for: machine, from: reader, replacing: replacing) }
      } catch {
        throw Self.failure(error, in: file)
      }
    }
  }

  private func restoreStore(for machine: Machine, from reader: BackupReader, replacing: Bool) throws {
    let (layout, name) = (machine.layout, machine.configuration.name)
    // It is never committed, so it is removed at the end. No machine's name has an underscore.
    let snapshot = try PartialFile(path: layout.stateDirectory + "/restored_snapshot")
    defer { snapshot.close() }
    guard try reader.read({ try snapshot.append($0[...]) }).sha256 == sha256 else {
      throw BackupProblem.altered
    }
    var restore = try SnapshotRestore(
      path: snapshot.partialPath,
      cluster: ClusterSelection(file: layout.storeConfigurationFile, dataDirectory: nil), member: name)
    let now = Timestamp.now()
    restore.revisionBump = Self.revisionBump(
      from: try SnapshotStatus.verify(snapshot.partialPath).revision, now: now)
    restore.token = now.microText
    restore.removedPrefixes = Self.droppedPrefixes
    restore.editedPrefixes = [(RestoredNode.keyPrefix, RestoredNode.withoutFencing)]
    var settings = try ClusterSettings.load(layout)
    // The time orders the restores of old backups, which know nothing of each other.
    settings.recovery = max(settings.recovery + 1, Int(now.seconds))
    if !replacing { settings.predecessors = [] }
    restore.addedKeys = [(SettingsStore.key, settings.encoded())]
    if replacing {
      try Self.vacate(layout.dataDirectory(ofMember: name))
    } else {
      // A trial restore must not write to the archive of the cluster that still runs.
      restore.removedPrefixes.append(BackupSchedule.key)
      let last = LastBackup(time: time, master: name, file: Directories.absolute(file))
      restore.addedKeys.append((LastBackup.key, last.encoded))
    }
    _ = try restore.run()
  }

  /// Leaves the directory as an interrupted restore does. The restore empties `keyspace` and `log`, which may be
  /// mount points. Quarantined data stays.
  private static func vacate(_ directory: String) throws {
    try DurableFile.createDirectory(directory)
    try DurableFile.write([], to: directory + "/restoring")
    try DurableFile.syncDirectory(of: directory + "/restoring")
    let kept = ["restoring", "keyspace", "log", "lost+found", "tern.pid"]
    for name in try Directories.names(in: directory) where !kept.contains(name) && !name.hasPrefix("damaged-")
    {
      try FileManager.default.removeItem(atPath: directory + "/" + name)
    }
  }

  /// Clients must not meet a revision below one that they have seen. So a restored store starts at the number of
  /// microseconds since 2026, which grows faster than a store can write. That holds for any order of restores, also of
  /// an old backup after a newer one. If the clock is behind the backup, a billion is the best guess.
  static func revisionBump(from revision: Int64, now: Timestamp) -> Int64 {
    let epoch: Int64 = 1_767_225_600
    let microseconds = 1_000_000 * (min(max(now.seconds, epoch), epoch + 1 << 32) - epoch)
    return microseconds > revision ? microseconds - revision : 1_000_000_000
  }

  private static func failure(_ error: any Error, in file: String) -> CommandFailure {
    switch error {
    case let failure as CommandFailure: failure
    case let problem as BackupProblem: CommandFailure("\(file) \(problem)")
    case SnapshotFileError.unreadable: CommandFailure("\(error)", status: .unreadable)
    default: CommandFailure("\(error)")
    }
  }
}
