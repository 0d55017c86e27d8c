import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineState
import MachineUpgrade
import StoreConfiguration

struct UpgradeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "upgrade",
    abstract: "Restart all machines of the cluster, one at a time, into the installed version.",
    discussion: """
      Install the new package on every machine, and then run this as root on one master. It checks the cluster, \
      saves a snapshot, and restarts the masters and then the nodes. It waits until each is back, and stops at \
      the first that is not. Run again, it goes on where it stopped. Pods keep running.

      \(DurationArgument.help)
      """)

  @Flag(help: "Check the cluster and show the plan, but restart nothing.")
  var dryRun = false

  @Option(help: ArgumentHelp("Time for each machine to come back.", valueName: "duration"))
  var timeout: DurationArgument = 300

  @Option(
    help: ArgumentHelp(
      "Comma-separated nodes to leave as they are, such as those that are down.", valueName: "names"))
  var skip: [String] = []

  @Flag(help: "Go on although the installed version is older than one that runs.")
  var allowDowngrade = false

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if timeout.seconds < 1 { throw ValidationError("--timeout must be at least 1s") }
  }

  func run() async throws {
    let log = LogConfiguration(level: .warning, format: .text)
    let machine = try Machine.load(.master, logger: Logger(label: "tern.upgrade", name: "upgrade", log))
    var options = ClusterUpgrade.Options()
    (options.isDryRun, options.allowsDowngrade, options.timeout) = (dryRun, allowDowngrade, timeout.duration)
    options.skipped = Set(skip.flatMap { $0.split(separator: ",").map(String.init) })
    let report = try await ClusterUpgrade.run(on: machine, options)
    try output.print(report, text: report.text)
    if let error = report.error { throw CommandFailure(error) }
  }
}
