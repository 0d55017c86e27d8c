import ArgumentParser
import CommandSupport
import Host
import MachineBackup
import StoreCommands

struct BackupVerifyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Restore a backup into a temporary folder, and read every object.",
    discussion: """
      It decrypts the Secrets with the backup's own keys, starts nothing, and writes nothing to the archive. It exits \
      with 1 if the restore fails or an object cannot be read. With a file or a URL it runs on any machine, as any user.
      """)

  @Argument(
    help: "A file, or an archive's URL. On a master, it defaults to the scheduled archive.",
    completion: .file())
  var backup: String?

  @OptionGroup var access: BackupSourceOptions

  @Option(
    help: ArgumentHelp(
      "Where to put the temporary folder. Defaults to TMPDIR, or else /var/tmp.", valueName: "dir"),
    completion: .directory)
  var workDir: String?

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if workDir == "" { throw ValidationError("--work-dir must not be empty") }
    if backup != nil { return try access.check(backup, givenBy: "a backup") }
    if access.bucket.isGiven { throw ValidationError("the --s3 flags need a URL") }
  }

  func run() async throws {
    let source = if let backup { try access.source(backup) } else { try await access.scheduledSource() }
    let result = try await BackupVerification.run(source, in: workDir ?? Directories.temporary)
    try output.print(result, text: result.text)
    if let problem = result.problem {
      throw CommandFailure(
        problem + "\nRewrite or delete them in the cluster, or put their key back, and back up again.")
    }
  }
}
