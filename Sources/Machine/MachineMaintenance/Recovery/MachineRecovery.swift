internal import FoundationEssentials
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
package import MachineBackup
internal import MachineCertificates
internal import MachineMembership
internal import MachineService
internal import MachineSetup
package import MachineState
internal import Timing

/// `tern recover`: makes this master the only one of its cluster, with the data that it has.
///
/// It makes a backup from the member's files, and restores that in place. Unlike `--force-new-cluster`, a restore
/// raises the revision, which clients need if they have seen writes that this master lacks.
package struct MachineRecovery: Sendable {
  package struct Options: Sendable {
    package var force = false
    /// The state to go on from, in place of the member's data.
    package var past: PastState?
    /// How long the other masters have to respond before they are given up.
    package var timeout = MasterSearch.longestTimeout

    package init() {}
  }

  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    package var removedMasters: [String]
    package var warnings: [String]
    /// The backup from which the cluster goes on. Absent from a dry run.
    package var backup: String?
    package var notes: [String] = []
  }

  private let machine: Machine
  private let user: ServiceUser
  private let options: Options
  private var layout: MachineLayout { machine.layout }
  private var dataDirectory: String { layout.dataDirectory(ofMember: machine.configuration.name) }

  package init(on machine: Machine, options: Options) throws {
    guard geteuid() == 0 else { throw CommandFailure("`tern recover` needs root. Use sudo.", status: .usage) }
    self.machine = machine
    self.options = options
    user = try ServiceUser.find()
  }

  /// Changes nothing. Throws if the recovery would be refused.
  package func preview() async throws -> Report {
    let record = try unfinished()
    if let record, record.isRestored, options.past == nil { return report(record.settings, warnings: []) }
    let check = try await check(resuming: record)
    var loss = options.past.map { ["The cluster goes back to \($0.name), and loses all later writes."] } ?? []
    if options.past?.encryption != nil {
      loss.append("\(layout.encryptionFile) gains the keys of that time.")
    }
    if let problem = options.past?.problem { loss.append("In that state, \(problem)") }
    // An interrupted recovery has made its choice, and may have removed the member's data.
    if record == nil { loss += try await compareCopies(check) }
    return report(check.survey.settings, warnings: loss + check.warnings)
  }

  /// Without a quorum no copy of this master grows, so `run` need not repeat it.
  private func compareCopies(_ check: RecoveryCheck) async throws -> [String] {
    let copies = await CopySurvey.take(machine, masters: check.survey, past: options.past?.revision)
    if let past = options.past { return copies.summary(goingBackTo: past.revision) }
    if let refusal = check.refusal(among: copies) { throw CommandFailure(refusal) }
    return copies.summary
  }

  /// Call `preview` first.
  package func run() async throws -> Report {
    if let process = DirectoryLock.holder(of: layout.setupLockDirectory) {
      throw CommandFailure("process \(process) is setting up or resetting this machine", status: .busy)
    }
    let lock = try DirectoryLock(layout.setupLockDirectory)
    defer { withExtendedLifetime(lock) {} }
    let found = try unfinished()
    var record: RecoveryRecord
    if let found, options.past == nil {
      if !found.isRestored { _ = try await check(resuming: found) }
      record = found
    } else {
      record = try await save(try await check(resuming: found))
      if let found { record.takeOver(from: found) }
      try record.write(to: layout)
    }
    do {
      if !record.isRestored {
        try await restore(record)
        record.isRestored = true
        try record.write(to: layout)
      }
      return try await start(record)
    } catch {
      throw CommandFailure(
        "\(error.explanation)\nThe data is safe in \(record.backup). Cure that, and run `tern recover` again."
      )
    }
  }

  private func unfinished() throws -> RecoveryRecord? {
    try RecoveryRecord.unfinished(layout, settings: try? ownSettings())
  }

  private func ownSettings() throws -> ClusterSettings {
    try user.accessingFiles { try ClusterSettings.load(layout) }
  }

  private func report(_ old: ClusterSettings, warnings: [String]) -> Report {
    Report(
      removedMasters: old.masters.map(\.name).filter { $0 != machine.configuration.name }, warnings: warnings)
  }

  private func check(resuming record: RecoveryRecord?) async throws -> RecoveryCheck {
    let settings = try record?.settings ?? ownSettings()
    let survey = try await MasterSurvey.take(
      machine, settings: settings, timeout: options.timeout, searchTimeout: options.timeout)
    var check = RecoveryCheck(survey: survey)
    check.force = options.force || (record != nil && options.past == nil)
    check.replacesData = options.past != nil
    if let refusal = check.refusal {
      let advice =
        check.replacesData ? "\nTo go back in time, first run `systemctl stop tern` on all masters." : ""
      throw CommandFailure(refusal + " Nothing was changed." + advice)
    }
    return check
  }

  /// Stops the service, so that the backup has every write. If it fails, the service runs as it did before.
  private func save(_ check: RecoveryCheck) async throws -> RecoveryRecord {
    let path = "\(layout.stateDirectory)/recovery-\(CurrentTime.forFileName()).backup"
    let wasActive = try await MachineUnit.isActive()
    StandardError.print("Stopping \(MachineLayout.unit)")
    try await MachineUnit.stop()
    do {
      if let process = DirectoryLock.holder(of: dataDirectory) {
        throw CommandFailure("process \(process) still runs the member. Stop it.", status: .busy)
      }
      StandardError.print("Saving the data")
      let backup = try await makeBackup(at: path)
      if let refusal = check.refusal(atRevision: backup.revision) { throw CommandFailure(refusal) }
      if options.past != nil || backup.logProblem != nil {
        try await keepData(at: Self.keptData(beside: path))
      }
      // The file only gains keys, so it also serves the present data if the recovery ends here.
      if let keys = options.past?.encryption {
        try user.accessingFiles { try SmallFile.replace(layout.encryptionFile, with: keys, mode: 0o600) }
      }
      var record = RecoveryRecord(backup: path, settings: check.survey.settings)
      record.present = options.past == nil ? path : Self.keptData(beside: path) + ".backup"
      return record
    } catch {
      unlink(path)
      if wasActive { try? await MachineUnit.enable() }
      throw CommandFailure("\(error.explanation)\nNothing was changed.")
    }
  }

  private func makeBackup(at path: String) async throws -> BackupCreation.Report {
    var creation = BackupCreation(on: machine, as: user, passphrase: nil)
    let other =
      "Recover on another master if one has its data. Otherwise pass --snapshot with the copy that has the "
      + "highest revision. `tern recover --dry-run` compares those that this master knows."
    if let past = options.past {
      creation.encryption = past.encryption
      return try await creation.run(to: path, snapshot: past.snapshot)
    }
    let report: BackupCreation.Report?
    do { report = try await creation.runFromDisk(to: path) } catch {
      throw CommandFailure("\(error.explanation)\n\(other)")
    }
    guard let report else { throw CommandFailure("this master has no data of the cluster. \(other)") }
    guard report.logProblem == nil || options.force else {
      throw CommandFailure(
        "without its log, this master lacks the writes of up to its last 30 s. If the log is on a disk of its own, "
          + "mount that. Otherwise recover on another master, or pass --force.")
    }
    return report
  }

  private static func keptData(beside backup: String) -> String {
    String(backup.replacing("/recovery-", with: "/before-recovery-").dropLast(".backup".count))
  }

  /// Keeps the data that the recovery does not go on from: as a backup or, if it cannot be read, as it is.
  private func keepData(at path: String) async throws {
    do {
      let creation = BackupCreation(on: machine, as: user, passphrase: nil)
      if options.past != nil, try await creation.runFromDisk(to: path + ".backup")?.logProblem == nil {
        return
      }
    } catch {
      StandardError.print("warning: \(error.explanation)")
    }
    // One level down, where neither `tern init` nor `tern reset` takes it for the data of a member.
    try user.accessingFiles {
      try DurableFile.createDirectory(path)
      try FileManager.default.copyItem(atPath: dataDirectory, toPath: path + "/" + machine.configuration.name)
    }
    sync()
    StandardError.print("The member's files are kept in \(path)")
  }

  private func restore(_ record: RecoveryRecord) async throws {
    StandardError.print("Restoring the store with this master as its only member")
    let backup = try ClusterBackup(file: record.backup, passphrase: nil)
    var settings = record.settings
    settings.masters = [machine.asMaster]
    if let exclusion = Exclusion.read(layout) {
      settings.recovery = max(settings.recovery, exclusion.recovery)
    } else {
      settings.predecessors.append(settings.recovery)
    }
    try MasterFiles.write(settings, for: machine, as: user)
    var present: ClusterBackup?
    if let kept = record.present, kept != record.backup, access(kept, F_OK) == 0 {
      present = try ClusterBackup(file: kept, passphrase: nil)
    }
    try await backup.replaceStore(for: machine, as: user, present: present)
    try Exclusion.remove(layout)
  }

  private func start(_ record: RecoveryRecord) async throws -> Report {
    StandardError.print("Starting \(MachineLayout.unit), and waiting for the API server")
    try await MachineUnit.enable()
    let own = [machine.asMaster]
    try await retry(upTo: .seconds(300)) {
      _ = try await machine.withAPI(on: own) { try await $0.raw("GET", "/readyz") }
    }
    await machine.updateRestoredNodes()
    var report = report(record.settings, warnings: [])
    for name in report.removedMasters {
      await machine.deleteNode(name, through: own)
    }
    if let command = try? await MachineCertificates.unfinishedRotation(machine) {
      report.notes.append("A rotation of the CAs had begun. Complete it with `\(command)`.")
    }
    if options.past != nil {
      report.notes.append("Volumes have not gone back. `tern doctor` names the claims whose data is gone.")
    }
    report.backup = record.backup
    try RecoveryRecord.remove(layout)
    await machine.awaitFloatingAddress(of: record.settings)
    return report
  }
}
