import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineMaintenance
import MachineState
import StoreConfiguration

struct RebootCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reboot",
    abstract: "Drain, reboot and restore machines of the cluster, one at a time.",
    discussion: """
      Run it as root on a master. It takes the nodes and then the masters, each only while the others can write, \
      and evicts pods within their disruption budgets. Evicted pods lose their emptyDir volumes. A machine that was \
      drained or cordoned before stays so.

      This machine goes last. The command ends when that reboot begins, and the machine returns to use by itself.

      It stops at the first failure. Run again on any master, it goes on where it stopped.

      \(DurationArgument.help)
      """)

  @Argument(help: ArgumentHelp("The machines to reboot, by the names of their nodes.", valueName: "name"))
  var names: [String] = []

  @Flag(help: "Reboot all machines.")
  var all = false

  @Option(
    help: ArgumentHelp(
      "Comma-separated machines to leave out, such as those that are down.", valueName: "names"))
  var skip: [String] = []

  @Flag(help: "Check the cluster and show the order, but drain and reboot nothing.")
  var dryRun = false

  @Flag(
    help: """
      Go on although a pod would not be replaced, an address or a volume cannot move, or the API pauses because \
      there are fewer than three masters. Disruption budgets still apply.
      """)
  var force = false

  @Flag(help: "Give up the unfinished round. The machine at which it has stopped returns to use if it works.")
  var abort = false

  @Option(
    help: ArgumentHelp(
      "Time for each drain, for each machine to come back, and for a fault to pass.", valueName: "duration"))
  var timeout: DurationArgument = 600

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard [all, abort, !names.isEmpty].count(where: \.self) == 1 else {
      throw ValidationError("pass either --all, or the names of machines, or --abort")
    }
    if abort, dryRun || force || !skip.isEmpty {
      throw ValidationError("--abort excludes --dry-run, --force and --skip")
    }
    if names.contains("") { throw ValidationError("a name is empty") }
    if timeout.seconds < 1 { throw ValidationError("--timeout must be at least 1s") }
  }

  func run() async throws {
    let log = LogConfiguration(level: .warning, format: .text)
    let machine = try Machine.load(.master, logger: Logger(label: "tern.reboot", name: "reboot", log))
    var options = ClusterReboot.Options()
    (options.isDryRun, options.isForced, options.timeout) = (dryRun, force, timeout.duration)
    options.names = Set(names)
    options.skipped = Set(skip.flatMap { $0.split(separator: ",").map(String.init) })
    let report =
      abort
      ? try await ClusterReboot.abort(on: machine, options)
      : try await ClusterReboot.run(on: machine, options)
    try output.print(report, text: report.text)
    if let error = report.error { throw CommandFailure(error) }
  }
}
