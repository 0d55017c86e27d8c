import ArgumentParser
import ClusterControl
import CommandSupport
import Logging
import MasterProcess
import StoreConfiguration

struct MasterCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "master",
    abstract: "Run one member of the cluster.",
    discussion: """
      Logs go to standard error. On SIGTERM or SIGINT the member transfers leadership and shuts down \
      gracefully; a second signal makes it exit immediately. It locks tern.pid in its data directory, so \
      that two masters cannot use the same directory.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(help: ArgumentHelp("Name of the member to run, as in the configuration file.", valueName: "member"))
  var name: String

  @Option(help: ArgumentHelp("Log format. Overrides the configuration file.", valueName: "format"))
  var logFormat: LogConfiguration.Format?

  @Option(help: ArgumentHelp("Minimum log level. Overrides the configuration file.", valueName: "level"))
  var logLevel: LogConfiguration.Level?

  @Flag(
    help: ArgumentHelp(
      "Recover from a lost quorum: make this member the only voter of a new cluster, with all of its data.",
      discussion: """
        The cluster gets a new ID. The other members rejoin when they are started with empty data \
        directories. The flag is ignored from then on, until the member has been started once without it.
        """))
  var forceNewCluster = false

  @Option(help: ArgumentHelp("The name in each log line, if not the member's.", visibility: .hidden))
  var logName: String?

  func run() async throws {
    try DataOwnership.leaveOwnersSudo(DataOwnership(cluster.selection))
    try await Master.run(
      name: name, cluster: cluster.selection, version: TernVersion.current, forcesNewCluster: forceNewCluster
    ) { defaults in
      Logger(
        label: "tern.master", name: logName ?? name,
        LogConfiguration(level: logLevel ?? defaults.level, format: logFormat ?? defaults.format))
    }
  }
}
