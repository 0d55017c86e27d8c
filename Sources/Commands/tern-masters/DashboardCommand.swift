import ArgumentParser
import LocalCommands

struct DashboardCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dashboard",
    abstract: "Serve a web page that shows a cluster's masters, writes and failovers.",
    discussion: DashboardArguments.discussion(
      selection:
        "Without --endpoints, it shows the cluster of the configuration file, or that of this master."))

  @OptionGroup var arguments: DashboardArguments

  func run() async throws { try await arguments.serve { _, _ in nil } }
}
