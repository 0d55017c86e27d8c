import ArgumentParser
import CommandSupport
import Host
import KubeObject
import Logging
import MachineSetup
import MachineState
import StoreConfiguration

struct MoveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "move",
    abstract: "Follow a change of this machine's address, or of the masters' addresses.",
    discussion: """
      Run it as root, after the address has changed. It keeps all data and restarts no container. It needs no \
      quorum, so if many machines have moved, run it on each master and then on each node.

      If the masters do not respond, it looks for them with a broadcast on this machine's link, and trusts only \
      those with a certificate of the cluster.
      """)

  @Option(
    help: ArgumentHelp(
      "The new address, or one of each family. Defaults to the one that leads to the masters.",
      valueName: "address"),
    transform: SetupOptions.addresses)
  var nodeIP: [IPAddress]?

  @Option(
    help: ArgumentHelp(
      "Comma-separated new addresses of masters that are on another link, or behind a firewall that drops broadcasts. "
        + "A node then follows only these and the masters that it knows.",
      valueName: "addresses"),
    transform: { try $0.split(separator: ",").map { try SetupOptions.address(String($0)) } })
  var masters: [IPAddress]?

  @Option(
    help: ArgumentHelp(
      "On the last master that moves to another subnet, the API's new floating address.", valueName: "address"
    ),
    transform: SetupOptions.address)
  var address: IPAddress?

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() async throws {
    // The report says what its clients would log.
    let logger = Logger(label: "tern.move", name: "move", LogConfiguration(level: .error, format: .text))
    if address != nil { _ = try Machine.load(.master, logger: logger) }
    var move = MachineMove(logger: logger)
    (move.addresses, move.masters, move.apiAddress) = (nodeIP ?? [], masters ?? [], address)
    let report = try await move.run()
    try output.print(report, text: report.text)
  }
}
