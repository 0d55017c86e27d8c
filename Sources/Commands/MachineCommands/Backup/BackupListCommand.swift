import Archive
import ArgumentParser
import CommandSupport
import MachineBackup
import StoreCommands

struct BackupListCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Show the periods that an archive can restore.",
    discussion: "It reads only the names of the objects. `tern backup verify` reads their contents.")

  @Argument(help: "s3://BUCKET/PREFIX or file:///FOLDER. On a master, it defaults to the scheduled archive.")
  var url: String?

  @OptionGroup var bucket: BucketOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if url == nil, bucket.isGiven { throw ValidationError("the --s3 flags need a URL") }
  }

  func run() async throws {
    let location =
      if let url { try bucket.location(url) } else { try await BackupCommand.scheduledArchive().location }
    try await output.printPeriods(at: location)
  }
}
