import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineMaintenance
import MachineState
import StoreConfiguration

struct DrainCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drain",
    abstract: "Take a machine out of use, so that it can be switched off.",
    discussion: """
      Run it as root, on that machine or on any master. It cordons the node, evicts its pods within their \
      disruption budgets, and waits until its LoadBalancer addresses have moved. Evicted pods lose their emptyDir \
      volumes. A master also hands over the API's address, its Leases, its clients and the store's leadership.

      The machine stays drained, also after a reboot, until `tern undrain`. After an interruption, run it again.

      \(DurationArgument.help)
      """)

  @OptionGroup var options: DrainOptions

  @Flag(
    help: """
      Go on although the quorum needs this master, a pod would not be replaced, or an address or a volume \
      cannot move. Disruption budgets still apply.
      """)
  var force = false

  func run() async throws {
    let report = try await options.target().drain(isForced: force)
    try options.output.print(report, text: report.text)
  }
}

struct UndrainCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "undrain",
    abstract: "Bring a drained machine back into use.",
    discussion: """
      Run it as root on any master. It starts a master's servers, waits until the machine is \
      ready, and uncordons its node. Pods and addresses do not move back. It also undoes an unfinished drain.

      \(DurationArgument.help)
      """)

  @OptionGroup var options: DrainOptions

  func run() async throws {
    let report = try await options.target().undrain()
    try options.output.print(report, text: report.text)
  }
}

struct DrainOptions: ParsableArguments {
  @Argument(help: "The name of the machine's node. Defaults to this machine.")
  var name: String?

  @Option(help: ArgumentHelp("Time after which it gives up waiting.", valueName: "duration"))
  var timeout: DurationArgument = 300

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if name == "" { throw ValidationError("the name is empty. For this machine, leave it out.") }
    if timeout.seconds < 1 { throw ValidationError("--timeout must be at least 1s") }
  }

  func target() throws -> MachineDrain {
    let logger = Logger(label: "tern.drain", name: "drain", LogConfiguration(level: .warning, format: .text))
    return MachineDrain(of: name, on: try Machine.load(logger: logger), timeout: timeout.duration)
  }
}
