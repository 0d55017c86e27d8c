import ArgumentParser
import CommandSupport
import Console
import Glibc
import Host
import Logging
import MachineMaintenance
import MachineState
import StoreConfiguration

struct ShutdownCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "shutdown",
    abstract: "Switch all machines of the cluster off, without evicting a pod.",
    discussion: """
      Run it as root on a master. Each machine withdraws its fencing promise, stops its pods and powers off: first \
      the nodes, and then the masters. The cluster returns by itself when they are switched on again, in any order.

      A machine that does not respond holds no other up. It is named, and the exit status is 1. Without a quorum, \
      only this machine goes off.

      \(DurationArgument.help)
      """)

  @Flag(name: .shortAndLong, help: "Do not ask. A UPS needs this.")
  var yes = false

  @Flag(help: "Show which machines would go off, but stop nothing.")
  var dryRun = false

  @Option(
    help: ArgumentHelp(
      "Time after which the masters go off although pods still run, from 30s to 10m. Nodes get half of it.",
      valueName: "duration"))
  var timeout: DurationArgument = 180

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard (30...600).contains(timeout.seconds) else {
      throw ValidationError("--timeout must be from 30s to 10m")
    }
  }

  func run() async throws {
    let log = LogConfiguration(level: .warning, format: .text)
    let machine = try Machine.load(.master, logger: Logger(label: "tern.shutdown", name: "shutdown", log))
    // Any other user would only learn that the API does not work.
    guard geteuid() == 0 else {
      throw CommandFailure("`tern shutdown` needs root. Use sudo.", status: .usage)
    }
    if dryRun || !yes {
      var preview = ClusterShutdown(on: machine, timeout: timeout.duration)
      await preview.check()
      guard !dryRun else {
        try output.print(preview.report, text: preview.report.text)
        if let error = preview.report.error { throw CommandFailure(error) }
        return
      }
      StandardError.print(preview.report.text)
      StandardError.print(
        preview.report.error.map { "warning: \($0)" } ?? "All of them will be switched off.")
      try Confirmation.ask()
    }
    // The session may end before this machine does, and half a shutdown would leave machines without their pods.
    for number in [SIGHUP, SIGINT] { signal(number, SIG_IGN) }
    Signals.ignoreBrokenPipes()
    var shutdown = ClusterShutdown(on: machine, timeout: timeout.duration)
    await shutdown.run()
    try? output.print(shutdown.report, text: shutdown.report.text)
    // This machine's shutdown may end the process.
    if let error = shutdown.report.error { Message.printError(error) }
    try await shutdown.finish()
    if shutdown.report.error != nil { throw CommandFailure() }
  }
}
