import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineBackup
import MachineState
import StoreCommands
import StoreConfiguration

/// `tern backup` without a subcommand, as releases up to 0.4.0 had it.
struct LegacyBackupCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "_legacy", abstract: "The forms of `tern backup` without a subcommand.",
    shouldDisplay: false)

  /// Ours, and those of other backup programs.
  private static let verbs = [
    "save", "schedule", "unschedule", "list", "verify", "restore", "check", "create", "delete", "describe",
    "fetch",
    "get", "help", "info", "ls", "prune", "remove", "rm", "show", "status", "stop",
  ]

  @Argument var file: String?
  @Option var passphraseFile: String?
  @Option var snapshot: String?
  @Option var schedule: String?
  @Flag var unschedule = false
  @OptionGroup var bucket: BucketOptions
  @OptionGroup var intervals: ScheduleOptions
  @Option(name: .shortAndLong) var output = OutputFormat.text

  /// `tern machine` starts the archiver with this.
  @Option(help: .private)
  var forProcess: Int32?

  /// Whether it is a verb, also with two letters swapped or with one missing. Who types that expects no file with all
  /// the cluster's keys. The usual edit distance would also refuse good names, such as `saved` and `last`.
  private static func resemblesVerb(_ name: String) -> Bool {
    let word = Array(name.lowercased())
    return verbs.map(Array.init).contains { verb in
      verb == word
        || verb.indices.dropFirst().contains { index in
          var (swapped, shortened) = (verb, verb)
          swapped.swapAt(index - 1, index)
          shortened.remove(at: index)
          return word.count > 2 && (swapped == word || shortened == word)
        }
    }
  }

  /// A `ValidationError` would refer to this command's own help, which is hidden.
  private static func misuse(_ message: String) -> CommandFailure {
    CommandFailure(
      "Error: \(message)\nUsage: tern backup save|schedule|unschedule|list|verify|restore ...\n"
        + "  See 'tern backup --help' for more information.", status: .usage)
  }

  private func check() throws {
    if let file, Self.resemblesVerb(file) {
      throw Self.misuse(
        "'\(file)' looks like a subcommand. Give one of those below, before any flag. For a file of that name, write ./\(file)"
      )
    }
    guard [file != nil, schedule != nil, unschedule, forProcess != nil].count(where: { $0 }) == 1 else {
      throw Self.misuse("expected a subcommand, or one of <file>, --schedule and --unschedule")
    }
    if schedule == nil, bucket.isGiven || intervals.isGiven {
      throw Self.misuse("the --s3 flags, --every, --keep and --flush-interval need --schedule URL")
    }
    if file == nil, snapshot != nil { throw Self.misuse("--snapshot needs a file to write") }
  }

  func run() async throws {
    try check()
    if let forProcess {
      let machine = try BackupCommand.master(logName: "archiver", level: .info)
      try await BackupSchedule(on: machine, as: ServiceUser.find()).runArchiver(parent: forProcess)
    } else if let file {
      var command = BackupSaveCommand()
      (command.file, command.passphraseFile, command.snapshot, command.output) = (
        file, passphraseFile, snapshot, output
      )
      try command.validate()
      try await command.run()
    } else if let schedule {
      var command = BackupScheduleCommand()
      (command.url, command.passphraseFile, command.output) = (schedule, passphraseFile, output)
      (command.bucket, command.intervals) = (bucket, intervals)
      try await command.run()
    } else {
      var command = BackupUnscheduleCommand()
      command.output = output
      try await command.run()
    }
  }
}
