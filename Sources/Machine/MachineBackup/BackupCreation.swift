internal import BackupFile
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineMembership
package import MachineState
internal import MasterProcess
internal import Reporting
internal import SnapshotFile
internal import Snapshots

/// `tern backup save`: writes the file from which `ClusterBackup` rebuilds the cluster.
package struct BackupCreation: Sendable {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    var file: String
    var time: String
    var sizeBytes: Int
    var encrypted: Bool
    package var revision: Int64
    var keys: Int64
    /// Files that the machine's arguments name.
    var notIncluded: [String]
    /// `store`, `snapshot`, or `disk` for the files of this master's member.
    var source = "store"
    /// Why the member's log could not be read, so that the backup has only its last checkpoint.
    package var logProblem: String?

    package var text: String {
      "saved \(file): \(Text.bytes(Int64(sizeBytes))), \(encrypted ? "encrypted" : "not encrypted"), "
        + "\(keys) keys at revision \(revision)"
    }
  }

  private let machine: Machine
  private let user: ServiceUser
  private let passphrase: String?
  /// Takes the place of the master's encryption.yaml in the backup.
  package var encryption: [UInt8]?

  package init(on machine: Machine, as user: ServiceUser, passphrase: String?) {
    self.machine = machine
    self.user = user
    self.passphrase = passphrase
  }

  /// A file at `path` is replaced only by a complete and verified backup. With `snapshot`, that file takes the
  /// place of the running store. Without a quorum, the files of this master's member do.
  package func run(to path: String, snapshot: String? = nil) async throws -> Report {
    let file = try PartialFile(path: path)
    defer { file.close() }
    let settings = try user.accessingFiles { try ClusterSettings.load(machine.layout) }
    if let snapshot {
      let status = try await BlockingThread.run { try SnapshotStatus.verify(snapshot) }
      var report = try await write(file, to: path, settings: settings, snapshot: status)
      report.source = "snapshot"
      return report
    }
    return try await withTemporarySnapshot { temporary in
      // The other masters would serve the cluster that goes on without this one.
      if Exclusion.read(machine.layout) == nil, let status = await fetch(to: temporary, settings) {
        let report = try await write(file, to: path, settings: settings, snapshot: status)
        await record(report, of: settings)
        return report
      }
      StandardError.print(
        "warning: the store cannot be asked, so the backup is made from this master's files. It lacks any writes "
          + "that have not reached this master.")
      let advice =
        "Make the backup on another master, or pass --snapshot with a file from \(machine.layout.snapshotDirectory)."
      let report: Report?
      do { report = try await export(through: temporary, file, to: path, settings) } catch {
        throw CommandFailure("\(error)\n\(advice)")
      }
      guard let report else { throw CommandFailure("this master has no data of the cluster. \(advice)") }
      return report
    }
  }

  /// Uses only the files of this master's member. Returns nil, and writes nothing, if that has no data.
  package func runFromDisk(to path: String) async throws -> Report? {
    let file = try PartialFile(path: path)
    defer { file.close() }
    let settings = try user.accessingFiles { try ClusterSettings.load(machine.layout) }
    return try await withTemporarySnapshot { try await export(through: $0, file, to: path, settings) }
  }

  /// The snapshot is not encrypted, so it stays off the backup's disk, in a directory that only root can read.
  private func withTemporarySnapshot<Value>(_ body: (String) async throws -> Value) async throws -> Value {
    let directory = machine.layout.nodeDirectory + "/backup"
    if let process = DirectoryLock.holder(of: directory) {
      throw CommandFailure(
        "process \(process) is making a backup. Wait until it has finished.", status: .busy)
    }
    let lock = try DirectoryLock(directory)
    let temporary = directory + "/snapshot.db"
    defer { withExtendedLifetime(lock) { _ = unlink(temporary) } }
    return try await body(temporary)
  }

  private func fetch(to temporary: String, _ settings: ClusterSettings) async -> SnapshotStatus? {
    do {
      let store = try machine.store(on: settings.masters(preferring: machine.configuration.name))
      return try await SnapshotSave.run(to: temporary, from: store)
    } catch {
      StandardError.print("\(error)")
      return nil
    }
  }

  private func export(
    through temporary: String, _ file: PartialFile, to path: String, _ settings: ClusterSettings
  ) async throws -> Report? {
    let export = MemberExport(
      directory: machine.layout.dataDirectory(ofMember: machine.configuration.name),
      scratch: temporary + ".member")
    guard let saved = try await BlockingThread.run({ try export.save(to: temporary) }), saved.status.keys > 0
    else { return nil }
    if let problem = saved.logProblem {
      StandardError.print(
        "warning: the member's log cannot be read, so its last writes are missing: \(problem)")
    }
    var report = try await write(file, to: path, settings: settings, snapshot: saved.status)
    (report.source, report.logProblem) = ("disk", saved.logProblem)
    return report
  }

  private func write(
    _ file: PartialFile, to path: String, settings: ClusterSettings, snapshot: SnapshotStatus
  ) async throws -> Report {
    var keys = try user.accessingFiles { try SharedKeys(reading: machine.layout) }
    if let encryption { keys.encryption = encryption }
    let manifest = BackupManifest(
      time: Timestamp(seconds: Timestamp.now().seconds), settings: settings,
      keys: keys, arguments: machine.configuration.arguments)
    StandardError.print("writing and verifying \(path)")
    try await BlockingThread.run {
      try BackupWriter.write(
        manifest, snapshot: SnapshotReader(path: snapshot.file), to: file,
        key: passphrase.map(BackupKey.init(passphrase:)))
      _ = try ClusterBackup(file: file.partialPath, passphrase: passphrase)
      try file.commit()
    }
    for named in manifest.namedPaths {
      StandardError.print(
        "warning: \(machine.layout.configurationFile) names \(named), which is not in the backup. Keep a copy."
      )
    }
    if access(machine.layout.storeAdditionsFile, F_OK) == 0 {
      StandardError.print("warning: \(machine.layout.storeAdditionsFile) is not in the backup. Keep a copy.")
    }
    if Self.namesKMS(keys.encryption ?? []) {
      StandardError.print(
        "warning: \(machine.layout.encryptionFile) names a KMS plugin, whose keys are not in the backup. "
          + "A restore needs that plugin and those keys.")
    }
    if passphrase == nil {
      StandardError.print("warning: the file is not encrypted. Whoever reads it controls the cluster.")
    }
    return Report(
      file: Directories.absolute(path), time: manifest.time.text, sizeBytes: file.size,
      encrypted: passphrase != nil, revision: snapshot.revision, keys: snapshot.keys,
      notIncluded: manifest.namedPaths)
  }

  /// Whether an EncryptionConfiguration has a `kms` provider.
  static func namesKMS(_ file: [UInt8]) -> Bool {
    let resources = (try? YAML.parse(file))?.array(at: "resources") ?? []
    return resources.flatMap { $0.array(at: "providers") }.contains { $0["kms"]?.object != nil }
  }

  private func record(_ report: Report, of settings: ClusterSettings) async {
    let saved = SavedBackup(
      file: report.file, revision: report.revision, isEncrypted: report.encrypted,
      recovery: settings.recovery,
      clusterID: ScheduledSnapshots(of: machine)?.history?.clusterID)
    let last = LastBackup(time: .now(), master: machine.configuration.name, file: report.file)
    do {
      try await machine.withStore { try await last.write(to: $0) }
      try saved.write(to: machine.layout)
    } catch {
      StandardError.print("warning: the backup is complete, but `tern doctor` will not know of it: \(error)")
    }
  }
}
