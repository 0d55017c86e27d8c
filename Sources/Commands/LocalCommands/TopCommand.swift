package import ArgumentParser
import CommandSupport
import Console
import Host
import Top

package struct TopCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "top",
    abstract: "Show the masters, the write rate, the busiest key prefixes and the slowest watchers.",
    discussion: """
      On a terminal it shows a live view until you press q. Otherwise, and with --once or --output json, it \
      observes the masters for a few seconds and prints one report. It then exits with 1 if no write can \
      succeed: it reaches no leader, no master is ready, or an alarm restricts writes.

      With authentication, the latency, failovers, prefixes and watchers need a user with the root role. It \
      never reads the value of a key.
      """)

  @OptionGroup var target: TargetOptions

  @Flag(help: "Print one report and exit, also on a terminal.")
  var once = false

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  package init() {}

  package func run() async throws {
    let access = try await target.find()
    if !once, output == .text, TopSession.hasTerminal { return try await TopSession.show(access) }
    let report = try await TopSession.report(access)
    if output == .json { StandardOutput.print(try report.json()) } else { Message.print(report.text()) }
    guard report.acceptsWrites else { throw ExitCode.failure }
  }
}
