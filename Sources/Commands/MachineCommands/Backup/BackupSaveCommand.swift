import ArgumentParser
import BackupFile
import CommandSupport
import MachineBackup
import MachineState
import ObjectStorage

struct BackupSaveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "save",
    abstract: "Save all that is needed to rebuild the cluster on new machines, in one file.",
    discussion: """
      Run it as root on a master. The file holds a snapshot of the store, the cluster's settings, its CAs and \
      encryption keys, and the `arguments` of this machine's configuration, but not the files that those name, \
      nor the contents of volumes. It is written to FILE.part with mode 0600, verified, and then renamed, which \
      replaces an existing FILE. Keep it on another machine.

      Without a quorum, also on a stopped master, it reads the files of this master's member, and warns.
      """)

  @Argument(help: "The file to write.", completion: .file())
  var file: String

  @Option(
    help: ArgumentHelp("Encrypt the backup with the passphrase in this file.", valueName: "file"),
    completion: .file())
  var passphraseFile: String?

  @Option(
    help: ArgumentHelp(
      "Use this snapshot, such as a scheduled one, instead of the store's present data.",
      valueName: "file"), completion: .file())
  var snapshot: String?

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if file.isEmpty { throw ValidationError("the file name is empty") }
    if StorageLocation.isURL(file) { throw ValidationError("a URL needs `tern backup schedule`") }
    if file == snapshot || file == passphraseFile {
      throw ValidationError("the backup would replace \(file). Give it another name.")
    }
  }

  func run() async throws {
    let creation = try BackupCreation(
      on: BackupCommand.master(), as: ServiceUser.find(), passphrase: passphraseFile.map(Passphrase.read))
    let report = try await creation.run(to: file, snapshot: snapshot)
    try output.print(report, text: report.text)
  }
}
