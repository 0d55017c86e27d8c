package import Archive
internal import BackupFile
internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import Logging
package import MachineState
internal import ObjectStorage
internal import Supervision

/// The cluster's `ArchiveSettings`. They are in the store, so that every master has them, also one that joins later.
/// They are sealed with cluster.key, so a snapshot reveals neither the passphrase nor the bucket's credentials.
package struct BackupSchedule: Sendable {
  /// What `tern doctor` shows.
  package struct State: Sendable {
    package var isScheduled: Bool
    package var restorable: Int64
    package var problem: String
  }

  static let key = "/tern/archive/schedule"

  private let machine: Machine
  private let user: ServiceUser

  package init(on machine: Machine, as user: ServiceUser) {
    self.machine = machine
    self.user = user
  }

  private var directory: String { machine.layout.nodeDirectory + "/archiver" }
  /// The sealed schedule, for when the store has no quorum or no data. That is when the archive is needed.
  private var copyFile: String { machine.layout.nodeDirectory + "/backup-schedule" }
  private var storeKey: Data { Data(Self.key.utf8) }

  /// Nil if there is no schedule, and none was lost in a restore. `restorable` is in seconds since 1970, or 0.
  package static func state(in client: EtcdClient) async throws -> State? {
    let (stored, status) = (try await client.get(Data(key.utf8)), try await ArchiveRecords(client).status())
    guard stored != nil || status != nil else { return nil }
    return State(
      isScheduled: stored != nil, restorable: (status?.moment ?? 0) / 1000, problem: status?.problem ?? "")
  }

  /// The earlier schedule stays unless this master's archiver could write to the URL. Returns warnings.
  package func set(_ settings: ArchiveSettings) async throws -> [String] {
    let sealed = try clusterKey().seal(Array(JSONEncoder().encode(settings)), label: Self.key)
    let (tested, scratch) = (withServiceProxies(settings), directory + "/trial")
    let lock = try DirectoryLock(scratch)
    defer { withExtendedLifetime(lock) {} }
    return try await machine.withStore { client in
      let warnings: [String]
      do {
        try await archiver(tested, in: scratch).claim(client)
        warnings = try await tested.location.probe(through: scratch + "/probe")
      } catch {
        let proxies =
          tested.location.environment?.isEmpty == false || !Self.proxyVariables(of: "self").isEmpty
        throw CommandFailure(
          "\(error)\nThe schedule is unchanged."
            + (proxies
              ? " Backups use the proxy variables of \(MachineLayout.unit), not those of your shell." : ""),
          status: (error as? CommandFailure)?.status ?? .failure)
      }
      _ = try await client.put(storeKey, Data(sealed))
      return warnings
    }
  }

  /// Throws if there is no schedule.
  package func settings() async throws -> ArchiveSettings {
    guard let stored = try await machine.withStore({ try await $0.get(storeKey) }) else {
      throw CommandFailure("no backups are scheduled. See `tern backup schedule --help`.")
    }
    return withServiceProxies(try unsealed(stored.value))
  }

  /// The schedule that this master has last seen, if any. It needs no store.
  package func localCopy() throws -> ArchiveSettings? {
    try SmallFile.readIfPresent(copyFile).map { withServiceProxies(try unsealed(Data($0))) }
  }

  private func unsealed(_ value: Data) throws -> ArchiveSettings {
    guard let json = try? clusterKey().open(Array(value), label: Self.key) else {
      throw CommandFailure(
        "this master's cluster.key does not open the schedule of backups. Copy it from another master.")
    }
    return try JSONDecoder().decode(ArchiveSettings.self, from: Data(json))
  }

  /// The archiver inherits the service's environment, so a command must reach the bucket in the same way.
  private func withServiceProxies(_ settings: ArchiveSettings) -> ArchiveSettings {
    var settings = settings
    settings.location.environment = DirectoryLock.holder(of: machine.layout.runDirectory).map {
      Self.proxyVariables(of: "\($0)")
    }
    return settings
  }

  private static func proxyVariables(of process: String) -> [String: String] {
    var variables: [String: String] = [:]
    for entry in ((try? SmallFile.read("/proc/\(process)/environ")) ?? []).split(separator: 0) {
      let parts = String(decoding: entry, as: UTF8.self).split(separator: "=", maxSplits: 1).map(String.init)
      if parts.count == 2, parts[0].uppercased().hasSuffix("_PROXY") { variables[parts[0]] = parts[1] }
    }
    return variables
  }

  /// Returns when no archiver is active, however long that takes, and throws if a new schedule comes first. The
  /// archive stays as it is.
  package func remove() async throws {
    try await machine.withStore { client in
      _ = try await client.delete(storeKey)
      if try await client.get(Data(ArchiveRecords.holderKey.utf8)) != nil {
        StandardError.print("waiting for the active archiver to stop. If you interrupt this, run it again.")
      }
      guard try await ArchiveRecords(client).deleteStatus(unlessPresent: Self.key) else {
        throw CommandFailure("backups have been scheduled again meanwhile. To end those too, run this again.")
      }
    }
  }

  // MARK: - In `tern machine`

  /// Waits until there is a schedule, and keeps `runArchiver` running in a child process until that changes.
  package func supervise(_ process: ArchiverProcess) async throws {
    let isUnscheduled = try await machine.withStore { client in
      // A store that has lost its data has no schedule either, and then the copy is the only way to the archive.
      guard try await client.get(storeKey) == nil else { return false }
      return try await client.get(Data(SettingsStore.key.utf8)) != nil
    }
    if isUnscheduled { keepCopy(of: nil) }
    try await waitForChange(from: nil, on: [machine.asMaster])
    try await BlockingThread.run { process.run() }
  }

  /// Backups go on even if this fails.
  private func keepCopy(of sealed: [UInt8]?) {
    do {
      guard try SmallFile.readIfPresent(copyFile) != sealed else { return }
      guard let sealed else { return try DurableFile.remove(copyFile) }
      try SmallFile.replace(copyFile, with: sealed, mode: 0o600)
    } catch {
      machine.logger.warning("cannot keep a copy of the schedule of backups: \(error)")
    }
  }

  // MARK: - In the child process

  /// Ends the process when the schedule changes or the parent has gone, without waiting for an upload.
  package func runArchiver(parent: Int32) async throws {
    Task {
      while getppid() == parent { try await Task.sleep(for: .seconds(1)) }
      _exit(0)
    }
    // The service is protected from the OOM killer, and its children inherit that.
    try? OOMScore.adjust(to: 0)
    let lock = try DirectoryLock(directory)
    defer { withExtendedLifetime(lock) {} }
    guard let stored = try await machine.withStore({ try await $0.get(storeKey) }) else { return }
    keepCopy(of: Array(stored.value))
    Task {
      // On any master, because the archiver works on while its own member is down.
      while (try? await waitForChange(from: stored.modRevision, on: nil)) == nil {
        try await Task.sleep(for: .seconds(1))
      }
      _exit(0)
    }
    var archiver = try archiver(unsealed(stored.value), in: directory)
    // A standby whose watch is late must not take over after `remove` has returned.
    archiver.onElection = { if try await $0.get(storeKey)?.modRevision != stored.modRevision { _exit(0) } }
    try await archiver.run()
  }

  private func waitForChange(from revision: Int64?, on masters: [ClusterSettings.Master]?) async throws {
    try await machine.withStore(on: masters) {
      try await ArchiveRecords($0).waitForChange(of: Self.key, from: revision)
    }
  }

  private func clusterKey() throws -> BackupKey {
    BackupKey(
      secret: try user.accessingFiles { try SmallFile.read(machine.layout.stateDirectory + "/cluster.key") })
  }

  private func archiver(_ settings: ArchiveSettings, in directory: String) throws -> Archiver {
    let name = machine.configuration.name
    let masters = try user.accessingFiles { try ClusterSettings.load(machine.layout) }.masters(
      preferring: name)
    var archiver = try Archiver(
      settings, store: machine.store(on: masters), directory: directory, logger: machine.logger)
    let keyFiles = (SharedKeys.required + SharedKeys.optional).map {
      machine.layout.stateDirectory + "/" + $0
    }
    let undated = FileCache(paths: keyFiles + [machine.layout.settingsFile])
    archiver.manifest = { time in
      try time.map { try manifest(seconds: $0.milliseconds / 1000) }
        ?? undated.bytes { try manifest(seconds: 0) }
    }
    archiver.onBackup = { client, moment in
      let time = Timestamp(seconds: moment.milliseconds / 1000)
      try await LastBackup(time: time, master: name, file: settings.location.url).write(to: client)
    }
    return archiver
  }

  private func manifest(seconds: Int64) throws -> [UInt8] {
    try BackupManifest(of: machine, as: user, seconds: seconds).encoded()
  }
}
