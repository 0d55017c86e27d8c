import ArgumentParser
import CommandSupport
import Snapshots

struct SnapshotSaveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "save",
    abstract: "Save a snapshot of a running cluster.",
    discussion: """
      The snapshot holds every write that was acknowledged before the command started, so the cluster must \
      have a quorum. It is written to FILE.part, verified, and then renamed, which replaces an existing \
      FILE. Progress goes to standard error. The file contains all Secrets, unencrypted.
      """)

  @Argument(help: "The file to write.", completion: .file())
  var file: String

  @OptionGroup var target: TargetOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if file.isEmpty { throw ValidationError("the file name is empty") }
  }

  func run() async throws {
    let status = try await SnapshotSave.run(to: file, from: target.find())
    try output.print(status, text: status.text)
  }
}
