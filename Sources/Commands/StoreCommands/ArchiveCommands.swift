import Archive
import ArgumentParser
package import CommandSupport
import Glibc
import Host
package import ObjectStorage

struct SnapshotArchiveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "archive",
    abstract: "Keep encrypted backups of a store, and all changes between them, in a bucket or a folder.",
    discussion: """
      It runs until it is stopped. Run it on several machines with the same flags: one is active, and another \
      takes over if that fails. A cluster of `tern init` uses `tern backup schedule` instead, which includes its keys.

      \(DurationArgument.help)
      """)

  @Argument(help: BucketOptions.urlHelp)
  var url: String

  @Option(
    help: ArgumentHelp("File with the passphrase of the archive.", valueName: "file"), completion: .file())
  var passphraseFile: String

  @Option(
    help: ArgumentHelp("For temporary files, and for changes that wait for their upload.", valueName: "dir"),
    completion: .directory)
  var workDir = "archiver"

  @OptionGroup var bucket: BucketOptions
  @OptionGroup var schedule: ScheduleOptions
  @OptionGroup var target: TargetOptions
  @OptionGroup var logging: LoggingOptions

  func validate() throws {
    if workDir.isEmpty { throw ValidationError("--work-dir must not be empty") }
  }

  func run() async throws {
    let archiver = try await Archiver(
      schedule.applied(to: bucket.settings(url: url, passphraseFile: passphraseFile)),
      store: target.find(), directory: workDir,
      logger: logging.logger(name: "archiver"))
    let lock = try DirectoryLock(workDir)
    defer { withExtendedLifetime(lock) {} }
    // The next archiver goes on from the store's history, so a stop waits for no upload.
    Signals.watch(Signals.pipe([SIGTERM, SIGINT])) { _ in _exit(0) }
    try await archiver.run()
  }
}

struct SnapshotListCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Show the periods that an archive can restore.",
    discussion: "It reads only the names of the objects. `tern snapshot fetch` verifies their contents.")

  @Argument(help: BucketOptions.urlHelp)
  var url: String

  @OptionGroup var bucket: BucketOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() async throws { try await output.printPeriods(at: bucket.location(url)) }
}

extension OutputFormat {
  package func printPeriods(at location: StorageLocation) async throws {
    let spans = try await ArchiveCatalog(listing: location.open()).spans
    let lines = spans.map { span in
      "timeline \(span.timeline): from \(span.from) to \(span.to), up to revision \(span.lastRevision)"
        + span.backups.map { "\n  " + $0 }.joined()
    }
    try self.print(["periods": spans], text: spans.isEmpty ? "no backup" : lines.joined(separator: "\n"))
  }
}

struct SnapshotFetchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "fetch", abstract: "Build the snapshot of a moment from an archive.",
    discussion: """
      It verifies all that it reads. A gap or a corrupt object fails it, and is named with the last moment that can be \
      restored. The file, which is not encrypted, is for `tern snapshot restore` or `tern recover --snapshot`.
      """)

  @Argument(help: BucketOptions.urlHelp)
  var url: String

  @Argument(help: "The file to write.", completion: .file())
  var file: String

  @Option(
    help: ArgumentHelp("File with the passphrase of the archive.", valueName: "file"), completion: .file())
  var passphraseFile: String

  @OptionGroup var bucket: BucketOptions
  @OptionGroup var moment: MomentOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if file.isEmpty { throw ValidationError("the file name is empty") }
    if file == passphraseFile {
      throw ValidationError("the snapshot would replace \(file). Give it another name.")
    }
  }

  func run() async throws {
    let report = try await moment.fetch(bucket.settings(url: url, passphraseFile: passphraseFile)).run(
      to: file
    ).report
    try output.print(report, text: report.text)
  }
}
