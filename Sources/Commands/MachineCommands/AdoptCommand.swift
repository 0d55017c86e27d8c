import ArgumentParser
import CommandSupport
import KubeObject
import Logging
import MachineMaintenance
import StoreConfiguration

struct AdoptCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "adopt",
    abstract: "Hand a machine that runs a unit for each role over to tern.service.",
    discussion: """
      Run it as root on one machine at a time, masters first. It writes /etc/tern/machine.yaml from cluster.conf \
      and the .env files, stops and disables the units, starts tern.service, and waits until the machine is back. \
      It refuses what it cannot keep before it changes anything, and can be run again after an interruption. Pods \
      keep running. A master becomes a node too, and so needs a container runtime.

      \(DurationArgument.help)
      """)

  @Option(
    help: ArgumentHelp(
      "On the first master: add this unused address of the masters' subnet as the API's floating address.",
      valueName: "address"))
  var address: String?

  @Flag(help: "Show what would be done, and change nothing.")
  var dryRun = false

  @Option(help: ArgumentHelp("Time for the machine to come back.", valueName: "duration"))
  var timeout: DurationArgument = 300

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    if let address, IPAddress(address) == nil {
      throw ValidationError("--address: expected an IP address, not '\(address)'")
    }
    if timeout.seconds < 1 { throw ValidationError("--timeout must be at least 1s") }
  }

  func run() async throws {
    var adoption = Adoption(
      logger: Logger(label: "tern.adopt", name: "adopt", LogConfiguration(level: .warning, format: .text)))
    adoption.floatingAddress = address.flatMap { IPAddress($0) }
    (adoption.isDryRun, adoption.timeout) = (dryRun, timeout.duration)
    let report = try await adoption.run()
    try output.print(report, text: report.text)
  }
}
