import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineMaintenance
import MachineState
import StoreConfiguration

struct ResetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reset",
    abstract: "Take this machine out of its cluster, and remove what Tern has made on it.",
    discussion: """
      It shows what it will do, and asks. It stops the services, and removes the kubelet's containers, the pods' \
      cgroups, mounts, logs and network, and all keys, data and configuration. Drain the node first. Volumes and \
      images stay, and so do scheduled snapshots while another master or a backup has the cluster's keys.

      A master leaves the store first, and refuses if the others would lose their quorum. The reset of the last \
      master destroys the cluster. If it is interrupted, run it again.

      A master that cannot ask the store, or that a recovery has left behind, first saves its data and keys in \
      /var/lib/tern. A machine that lacks its configured address, such as a clone, changes nothing in the cluster.
      """)

  @Flag(help: "Do not ask. It is required without a terminal.")
  var yes = false

  @Flag(help: "Show what would be done, and change nothing.")
  var dryRun = false

  @Flag(help: "Also delete the data of local-path volumes.")
  var deleteVolumes = false

  @Flag(help: "Also delete the scheduled snapshots, and save no backup.")
  var deleteSnapshots = false

  @Flag(help: "Go on although the cluster or the container runtime does not respond.")
  var force = false

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() async throws {
    var options = ResetOptions()
    (options.force, options.deletesVolumes, options.deletesSnapshots) = (
      force, deleteVolumes, deleteSnapshots
    )
    let logger = Logger(label: "tern.reset", name: "reset", LogConfiguration(level: .error, format: .text))
    let reset = try await MachineReset(options: options, logger: logger)
    let preview = reset.preview
    let remains = { (report: MachineReset.Report) in Self.list("This stays:", report.remains) }
    guard !preview.steps.isEmpty else {
      return try output.print(preview, text: Self.text(["There is nothing to reset."] + remains(preview)))
    }
    let plan = Self.text(Self.list("The reset will:", preview.steps) + remains(preview) + preview.warnings)
    guard !dryRun else { return try output.print(preview, text: plan) }
    if yes {
      preview.warnings.forEach(StandardError.print)
    } else {
      StandardError.print(plan)
      try Confirmation.ask()
      // The question may have been open for long, and the answer is only for what was shown.
      let current = try await MachineReset(options: options, logger: logger).preview
      guard current.warnings == preview.warnings else {
        throw CommandFailure(
          "the cluster's masters have changed meanwhile. Nothing was changed; run it again.")
      }
    }
    let report = try await reset.run()
    try output.print(report, text: Self.text(["The machine is reset."] + remains(report)))
  }

  private static func list(_ title: String, _ items: [String]) -> [String] {
    items.isEmpty ? [] : [title] + items.map { "- " + $0 }
  }

  private static func text(_ lines: [String]) -> String { lines.joined(separator: "\n") }
}
