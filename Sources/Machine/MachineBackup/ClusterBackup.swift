internal import Archive
internal import BackupFile
internal import FoundationEssentials
package import Host
internal import KubeClient
package import KubeObject
internal import MachineMembership
package import MachineState
internal import MasterProcess
internal import PKI
internal import SnapshotFile
internal import Snapshots
internal import StoreConfiguration

/// A verified file of `tern backup save`.
package struct ClusterBackup: Sendable {
  /// Tern's own keys that a restored store has. The record of the CAs stays, so that a rotation can be completed,
  /// the next two are written anew, and the rest let the archive go on.
  /// A test refuses a key under /tern/ that is neither here nor dropped.
  static let keptKeys = [
    SharedKeys.caRecordKey, SettingsStore.key, LastBackup.key, ArchiveRecords.lineageKey, ArchiveStatus.key,
    BackupSchedule.key,
  ]
  /// What belonged to the lost machines or to an operation that they had begun: the holder of the floating address,
  /// an upgrade, a round of reboots, and the leases of the API servers. A master's token may have been used since the backup.
  ///
  /// Not all of /tern/ is dropped, because an owner's `--etcd-prefix` may lie there. The API servers' write receipt
  /// and epoch can stay: only their history is read, and a restore compacts that.
  static let droppedPrefixes = [
    "/tern/addresses/", "/tern/cluster/upgrade", "/tern/cluster/reboot", "/tern/cluster/cas/confirmed/",
    "/registry/masterleases/",
    "/registry/secrets/kube-system/master-token-", ArchiveRecords.holderKey,
  ]

  /// What a restore changes in the store, beyond what every restore does.
  private struct Edits {
    var removedPrefixes: [String] = []
    var addedKeys: [(key: String, value: [UInt8])] = []
    /// That of the data from which the cluster goes back.
    var presentRevision: Int64 = 0
  }

  /// Whether it is restored with `TrialIsolation`.
  package var isTrial = false
  private let file: String
  private let passphrase: String?
  private let manifest: BackupManifest
  private let sha256: [UInt8]
  /// Nil until `inspect` has prepared them. A restore that resumes after an interruption does not call that.
  private var trialEdits: Edits?

  /// With the masters of the time of the backup.
  package var settings: ClusterSettings { manifest.settings }
  /// What a cluster that is rebuilt from it starts with.
  package var initialSettings: ClusterSettings {
    isTrial ? TrialIsolation.settings(from: manifest) : settings
  }
  package var keys: SharedKeys { manifest.keys }
  /// Those of the `MachineConfiguration` of the master that made the backup.
  package var arguments: [MachineConfiguration.Role: [String]] { isTrial ? [:] : manifest.arguments }
  /// The absolute paths in `arguments`. Their files are not in the backup.
  package var namedPaths: [String] { isTrial ? [] : manifest.namedPaths }
  package var time: Timestamp { manifest.time }

  /// What the owner of the rebuilt cluster has to know.
  package var note: String {
    guard isTrial else {
      return
        "The cluster makes no backups until you run `tern backup schedule`. `tern doctor` names the claims whose data is gone."
    }
    return """
      This is a trial. It runs no pods, because they could reach the original's volumes and databases. To allow some:
        kubectl label namespace NAME \(TrialIsolation.label)=true
      """
  }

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

  /// Describes the objects that the backup's own keys cannot read, if there are any. It also prepares a trial's edits,
  /// which saves unpacking the backup again. If that fails, `restoreStore` reports why.
  package mutating func inspect(on layout: MachineLayout) async throws -> String? {
    let (codec, isTrial) = (try SnapshotCodec(manifest), isTrial)
    let found = try await withContents(on: layout) { contents -> (problem: String?, edits: Edits?) in
      (try contents.census(codec).problem, isTrial ? try? Self.isolation(of: contents, codec) : nil)
    }
    trialEdits = found.edits
    return found.problem
  }

  private func withContents<Value: Sendable>(
    on layout: MachineLayout, _ body: @escaping @Sendable (SnapshotContents) throws -> Value
  ) async throws -> Value {
    try await ScratchDirectory.with("inspection", on: layout) { directory in
      let state = try await BackupSource.file(file, passphrase: passphrase).unpack(in: directory)
      return try await BlockingThread.run {
        try body(SnapshotContents(path: state.snapshot, directory: directory))
      }
    }
  }

  /// Writes the data directory of the machine's member, which must be empty or hold an interrupted restore. The
  /// store gets the master's copy of the settings, or else the service would configure the lost masters again.
  package func restoreStore(for machine: Machine, as user: ServiceUser) async throws {
    var edits = isTrial ? try await isolation(on: machine.layout) : Edits()
    // A trial has made its own keys, of which only this one must be the original's.
    if isTrial, let encryption = keys.encryption {
      try user.accessingFiles {
        try SmallFile.replace(machine.layout.encryptionFile, with: encryption, mode: 0o600)
      }
    }
    // A copy must not write to the archive of a cluster that may still run.
    edits.removedPrefixes.append(BackupSchedule.key)
    let last = LastBackup(time: time, master: machine.configuration.name, file: Directories.absolute(file))
    edits.addedKeys.append((LastBackup.key, last.encoded))
    try await restoreStore(for: machine, as: user, edits, replacing: false)
  }

  private func isolation(on layout: MachineLayout) async throws -> Edits {
    if let trialEdits { return trialEdits }
    return try await withContents(on: layout) { try Self.isolation(of: $0, SnapshotCodec(manifest)) }
  }

  private static func isolation(of contents: SnapshotContents, _ codec: SnapshotCodec) throws -> Edits {
    let edited = try contents.pairs(under: TrialIsolation.editedPrefixes(under: codec.prefix)).map {
      (key: $0, value: try TrialIsolation.isolated($1, key: Array($0.utf8), codec: codec))
    }
    return Edits(
      removedPrefixes: TrialIsolation.droppedPrefixes(under: codec.prefix),
      addedKeys: try edited + TrialIsolation.podBan(codec: codec, now: .now(), uid: SecureRandom.uuid))
  }

  /// As `restoreStore`, in place of the data that the stopped member has. A file that lies beside that data does not
  /// count as the cluster's last backup.
  ///
  /// `present` is the data from which the cluster goes back. Its schedule and its join tokens hold, because those of the
  /// past may name another bucket, or have been revoked.
  package func replaceStore(for machine: Machine, as user: ServiceUser, present: ClusterBackup?) async throws
  {
    let prefixes = [
      BackupSchedule.key, ArchiveRecords.lineageKey, ArchiveStatus.key, LastBackup.key,
      manifest.storePrefix + "/secrets/kube-system/bootstrap-token-",
    ]
    let edits = try await present?.withContents(on: machine.layout) { contents -> Edits in
      // A store that has been emptied says nothing about the present.
      guard try contents.value(of: SettingsStore.key) != nil else { return Edits() }
      return Edits(
        removedPrefixes: prefixes, addedKeys: try contents.pairs(under: prefixes),
        presentRevision: contents.status.revision)
    }
    try await restoreStore(for: machine, as: user, edits ?? Edits(), replacing: true)
  }

  private func restoreStore(for machine: Machine, as user: ServiceUser, _ edits: Edits, replacing: Bool)
    async throws
  {
    try await BlockingThread.run {
      do {
        // Only root may be able to open the backup.
        let reader = try BackupReader(path: file, passphrase: passphrase)
        try user.accessingFiles { try restoreStore(for: machine, from: reader, edits, replacing: replacing) }
      } catch {
        throw Self.failure(error, in: file)
      }
    }
  }

  private func restoreStore(for machine: Machine, from reader: BackupReader, _ edits: Edits, replacing: Bool)
    throws
  {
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
    restore.revisionBump = RevisionBump.amount(
      from: try SnapshotStatus.verify(snapshot.partialPath).revision,
      above: [edits.presentRevision] + (ScheduledSnapshots(of: machine)?.files.map(\.revision) ?? []),
      now: now.seconds)
    restore.token = now.microText
    restore.removedPrefixes = Self.droppedPrefixes + edits.removedPrefixes
    restore.editedPrefixes = [(RestoredNode.keyPrefix, RestoredNode.withoutFencing)]
    var settings = try ClusterSettings.load(layout)
    if let codec = try? SnapshotCodec(manifest) {
      let (key, state) = (RestoredClusterInfo.key(under: codec.prefix), settings.podEncryption)
      restore.editedPrefixes.append((key, { RestoredClusterInfo.publishing(state, in: $0, codec: codec) }))
    }
    settings.recovery = Self.recovery(after: settings.recovery, now: now, random: .random(in: 0 ... .max))
    if !replacing { settings.predecessors = [] }
    restore.addedKeys = [(SettingsStore.key, settings.encoded())] + edits.addedKeys
    if replacing { try Self.vacate(layout.dataDirectory(ofMember: name)) }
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

  /// The time orders the restores of old backups, which know nothing of each other. If the clock is behind, `random`
  /// keeps a recovery from taking the number of its rehearsal, which the other masters would ignore.
  static func recovery(after earlier: Int, now: Timestamp, random: UInt16) -> Int {
    now.seconds < earlier ? earlier + 1 + Int(random) : max(earlier + 1, Int(now.seconds))
  }

  static func failure(_ error: any Error, in file: String) -> CommandFailure {
    switch error {
    case let failure as CommandFailure: failure
    case let problem as BackupProblem: CommandFailure("\(file) \(problem)")
    case SnapshotFileError.unreadable: CommandFailure("\(error)", status: .unreadable)
    default: CommandFailure("\(error)")
    }
  }
}
