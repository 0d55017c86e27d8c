import ArgumentParser
import StoreCommands

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show the status of a cluster's members.",
    discussion: """
      The member list comes from the leader, if there is one. The last line is the address of the dashboard, if \
      `tern-masters up` has started one.

      \(StatusArguments.exitHelp)
      """)

  @OptionGroup var arguments: StatusArguments

  func run() async throws { try arguments.finish(with: await arguments.reportOfStore()) }
}
