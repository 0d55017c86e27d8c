import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineBackup
import MachineMaintenance
import MachineState
import StoreConfiguration

struct RecoverCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Go on from this master's data, after most masters are lost for good.",
    discussion: """
      Run it as root on a surviving master. It refuses while the store has a quorum, and if another survivor, a \
      snapshot, a backup or the archive has a higher revision. It shows what it will do, and asks. It saves the data and the keys as \
      /var/lib/tern/recovery-TIME.backup, and then restarts the cluster with this master as its only one. \
      Containers keep running. If it is interrupted, run it again.

      With --snapshot the cluster goes back in time. It keeps its present CAs, settings and schedule of backups, gains \
      the past's encryption keys where it needs them, and reads every object before it replaces anything. \
      The URL of the scheduled archive needs no passphrase and no credentials.

      An old master that returns stops its service as soon as it reaches this one. Reset it, and join it again.

      On an arbiter it changes nothing, and only saves the data as a snapshot for --snapshot on a master.

      \(DurationArgument.help)
      """)

  @Flag(help: "Do not ask. It is required without a terminal.")
  var yes = false

  @Flag(help: "Show what would be done, and change nothing.")
  var dryRun = false

  @Option(
    help: ArgumentHelp(
      "Go back to this snapshot, backup or archive's URL. The member's present data is saved too.",
      valueName: "file"), completion: .file())
  var snapshot: String?

  @OptionGroup var access: BackupSourceOptions

  @Flag(help: "Go back although some objects cannot be read, as when their encryption key is lost.")
  var allowUnreadable = false

  @Flag(help: "Go on although another way might keep more data. It never overrides a quorum.")
  var force = false

  @Option(
    help: ArgumentHelp(
      "Time that other masters have to respond, also at a new address. Raise it if one may only be slow.",
      valueName: "duration"))
  var timeout: DurationArgument = 12

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    try access.check(snapshot, givenBy: "--snapshot")
    if allowUnreadable, snapshot == nil { throw ValidationError("--allow-unreadable needs --snapshot") }
    guard (12...600).contains(timeout.seconds) else {
      throw ValidationError("--timeout must be from 12s to 10m")
    }
  }

  func run() async throws {
    let logger = Logger(
      label: "tern.recover", name: "recover", LogConfiguration(level: .error, format: .text))
    if snapshot == nil, case let found = try Machine.load(logger: logger), found.isArbiter {
      let report = try await ArbiterExport(on: found).run(isDryRun: dryRun)
      return try output.print(report, text: report.text)
    }
    let machine = try Machine.load(.master, logger: logger)
    guard let snapshot else { return try await recover(machine, to: nil) }
    try await PastState.with(access.source(snapshot, on: machine), on: machine) { past in
      if let problem = past.problem, !allowUnreadable {
        throw CommandFailure(
          "in the state of \(past.name), \(problem)\nNothing was changed. A snapshot has no keys, so give --snapshot the "
            + "archive's URL or a backup, or add the old key to encryption.yaml. If it is lost, pass --allow-unreadable."
        )
      }
      try await recover(machine, to: past)
    }
  }

  private func recover(_ machine: Machine, to past: PastState?) async throws {
    var options = MachineRecovery.Options()
    (options.force, options.past, options.timeout) = (force, past, timeout.duration)
    let recovery = try MachineRecovery(on: machine, options: options)
    let preview = try await recovery.preview()
    let name = machine.configuration.name
    let plan = (["The recovery will save the data, and make \(name) the only master."] + preview.warnings)
      .joined(separator: "\n")
    guard !dryRun else { return try output.print(preview, text: plan) }
    StandardError.print(plan)
    if !yes { try Confirmation.ask() }
    var report = try await recovery.run()
    report.warnings = preview.warnings
    let lines = [
      "The cluster is recovered, and \(name) is its only master.",
      "\(report.backup ?? "The backup") has its data and keys, and is not encrypted.",
      "To add masters, run `tern token create --master --count 2`. Old ones need `tern reset` before they join.",
    ]
    try output.print(report, text: (lines + report.notes).joined(separator: "\n"))
  }
}
