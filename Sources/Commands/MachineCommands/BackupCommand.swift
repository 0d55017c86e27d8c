import ArgumentParser
import BackupFile
import CommandSupport
import Configuration
import Logging
import MachineBackup
import MachineState
import ObjectStorage
import StoreCommands

struct BackupCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Save all that is needed to rebuild the cluster on new machines, in one file or continuously.",
    discussion: """
      Run it as root on a master. The file holds a snapshot of the store, the cluster's settings, its CAs and \
      encryption keys, and the `arguments` of this machine's configuration, but not the files that those name, \
      nor the contents of volumes. It is written to FILE.part with mode 0600, verified, and then renamed, which \
      replaces an existing FILE. Keep it on another machine. `tern init --restore FILE` rebuilds the cluster.

      Without a quorum, also on a stopped master, it reads the files of this master's member, and warns.

      With --schedule, the masters keep such backups, and all changes between them, in a bucket or a folder. \
      Run it once, on any master, and again with all flags to change one. \(DurationArgument.help)
      """)

  @Argument(help: "The file to write.", completion: .file())
  var file: String?

  @Option(
    help: ArgumentHelp("Encrypt the backup with the passphrase in this file.", valueName: "file"),
    completion: .file())
  var passphraseFile: String?

  @Option(
    help: ArgumentHelp(
      "Use this snapshot, such as a scheduled one, instead of the store's present data.",
      valueName: "file"), completion: .file())
  var snapshot: String?

  @Option(
    help: ArgumentHelp("From now on, back up to s3://BUCKET/PREFIX or file:///FOLDER.", valueName: "url"))
  var schedule: String?

  @Flag(help: "End the schedule. Its backups stay.")
  var unschedule = false

  @OptionGroup var bucket: BucketOptions
  @OptionGroup var intervals: ScheduleOptions

  /// `tern machine` starts the archiver with this.
  @Option(help: .private)
  var forProcess: Int32?

  @Option(help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard [file != nil, schedule != nil, unschedule, forProcess != nil].count(where: { $0 }) == 1 else {
      throw ValidationError("expected one of <file>, --schedule and --unschedule")
    }
    if schedule == nil, bucket.isGiven || intervals.isGiven || file.map(StorageLocation.isURL) == true {
      throw ValidationError("a URL, the --s3 flags, --every, --keep and --flush-interval need --schedule URL")
    }
    if file == nil, snapshot != nil { throw ValidationError("--snapshot needs a file to write") }
    guard let file else { return }
    if file.isEmpty { throw ValidationError("the file name is empty") }
    if file == snapshot || file == passphraseFile {
      throw ValidationError("the backup would replace \(file). Give it another name.")
    }
  }

  func run() async throws {
    let log = LogConfiguration(level: forProcess == nil ? .warning : .info, format: .text)
    let machine = try Machine.load(
      .master, logger: Logger(label: "tern.backup", name: forProcess == nil ? "backup" : "archiver", log))
    guard let file else { return try await run(BackupSchedule(on: machine, as: ServiceUser.find())) }
    let passphrase = try passphraseFile.map(Passphrase.read)
    let report = try await BackupCreation(on: machine, as: ServiceUser.find(), passphrase: passphrase)
      .run(to: file, snapshot: snapshot)
    try output.print(report, text: report.text)
  }

  private func run(_ stored: BackupSchedule) async throws {
    if let forProcess { return try await stored.runArchiver(parent: forProcess) }
    guard let schedule else {
      try await stored.remove()
      return try output.print(["scheduled": false], text: "no backups are scheduled")
    }
    try await stored.set(
      intervals.applied(to: bucket.settings(url: schedule, passphraseFile: passphraseFile)))
    try output.print(
      ["scheduled": true],
      text: "the masters now back up to \(schedule), and `tern doctor` shows how far they are.\n"
        + "Keep the passphrase outside the cluster: nothing can be restored without it.")
  }
}
