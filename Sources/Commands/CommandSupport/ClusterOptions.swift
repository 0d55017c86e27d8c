import ArgumentParser
package import Configuration

/// The two options with which every subcommand selects a cluster.
package struct ClusterOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Cluster configuration file.",
      discussion: "Defaults to ./cluster.conf or, if that does not exist, to three members on loopback.",
      valueName: "file"), completion: .file())
  var config: String?

  @Option(
    help: ArgumentHelp("Directory for all data. Overrides the configuration file.", valueName: "directory"),
    completion: .directory)
  var dataDir: String?

  package init() {}

  package var selection: ClusterSelection { ClusterSelection(file: config, dataDirectory: dataDir) }
}
