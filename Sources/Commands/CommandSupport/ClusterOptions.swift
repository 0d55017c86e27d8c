import ArgumentParser
import Glibc
import Host
package import StoreConfiguration

/// The two options with which every subcommand selects a cluster.
package struct ClusterOptions: ParsableArguments {
  /// Those of `MachineLayout`, which the program without Kubernetes cannot import.
  private static let machineFile = "/etc/tern/machine.yaml"
  private static let masterFile = "/var/lib/tern/cluster.conf"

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

  /// Whether nothing selects a cluster, and `tern init` or `tern join` has made this machine part of one.
  package var meansThisMachine: Bool {
    dataDir == nil && !selection.hasFile && access(Self.machineFile, F_OK) == 0
  }

  /// The selection of a command that is only a client. One that starts or stops servers must never use this.
  package func clientSelection() throws -> ClusterSelection {
    guard meansThisMachine else { return selection }
    guard access(Self.masterFile, R_OK) != 0 else {
      return ClusterSelection(file: Self.masterFile, dataDirectory: nil)
    }
    guard errno == ENOENT else {
      throw CommandFailure(
        "only root can read the credentials of this machine's cluster. Use sudo.", status: .unreadable)
    }
    throw CommandFailure(
      "this machine is not a master: \(Self.masterFile) is missing. Run the command on a master, or give --config "
        + "or --endpoints. `tern doctor` checks this machine.", status: .configuration)
  }
}
