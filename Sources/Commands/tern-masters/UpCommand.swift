import ArgumentParser
import ClusterControl
import CommandSupport
import Glibc
import Host
import LocalCommands
import StoreConfiguration

struct UpCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "up",
    abstract: "Run the masters on this machine, with a live view and a dashboard.",
    discussion: """
      Starts a process for each member in the configuration file. It ignores the [kubernetes] and [nodes] \
      sections, and refuses a data directory to which `tern up` has added Kubernetes.

      \(UpArguments.liveViewHelp)
      """)

  @OptionGroup var arguments: UpArguments

  func run() throws {
    let cluster = arguments.cluster.selection
    let directory = cluster.dataDirectory(of: try cluster.load())
    // Its masters would run without the filter that keeps other users from adding pods for real nodes, and
    // `down` would lose track of its other servers.
    guard access(directory + "/kubernetes/admin.conf", F_OK) != 0 else {
      throw CommandFailure(
        "\(directory) has a Kubernetes cluster, which tern-masters cannot run. Start it with `tern up` (`make up` "
          + "builds that), or choose another directory for the masters with --data-dir.")
    }
    try DataOwnership.leaveMastersToSudoUser(cluster)
    try arguments.start { _, _ in nil }
  }
}
