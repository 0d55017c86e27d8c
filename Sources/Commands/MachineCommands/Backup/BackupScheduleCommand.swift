import ArgumentParser
import CommandSupport
import Host
import MachineBackup
import StoreCommands

struct BackupScheduleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "schedule",
    abstract: "Keep encrypted backups, and all changes between them, in a bucket or a folder.",
    discussion: """
      Run it once, as root on any master, and again with all flags to change one. It first writes, reads and deletes \
      a small object, and keeps the earlier schedule if backups would fail. \(DurationArgument.help)
      """)

  @Argument(help: BucketOptions.urlHelp)
  var url: String

  @Option(
    help: ArgumentHelp("File with the passphrase of the archive. It is required.", valueName: "file"),
    completion: .file())
  var passphraseFile: String?

  @OptionGroup var bucket: BucketOptions
  @OptionGroup var intervals: ScheduleOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() async throws {
    let settings = try intervals.applied(to: bucket.settings(url: url, passphraseFile: passphraseFile))
    for warning in try await BackupCommand.schedule().set(settings) {
      StandardError.print("warning: " + warning)
    }
    try output.print(
      ["scheduled": true],
      text: "the masters now back up to \(url), and `tern doctor` shows how far they are.\n"
        + "Keep the passphrase outside the cluster: nothing can be restored without it.")
  }
}

struct BackupUnscheduleCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "unschedule", abstract: "End the schedule. Its backups stay.",
    discussion: "Run it as root on a master. It waits until the active archiver has stopped.")

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() async throws {
    try await BackupCommand.schedule().remove()
    try output.print(["scheduled": false], text: "no backups are scheduled")
  }
}
