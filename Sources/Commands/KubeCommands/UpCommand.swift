import ArgumentParser
import ClusterControl
import CommandSupport
import LocalCluster
import LocalCommands

struct UpCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "up",
    abstract: "Run a complete cluster on this machine, with a live view.",
    discussion: """
      Starts a process for each member in the configuration file, for each API server in its [kubernetes] \
      section, and for a load balancer in front of the API servers. It writes a kubeconfig next to their \
      certificates and prints its path. With a [nodes] section it also starts two schedulers, two \
      controller managers and the nodes.

      Real nodes (runtime = "containerd", or "auto" as root) are sets of namespaces on a bridge, each with its \
      own containerd. This machine gets routes to their pods and Services. `kill -9 $(cat \
      data/node-1/tern.pid)` cuts a node's power.

      \(UpArguments.liveViewHelp)
      """)

  @OptionGroup var arguments: UpArguments

  func run() throws {
    try DataOwnership.takingOverMasters(arguments.cluster.selection) {
      try arguments.start { try KubernetesLayer($0, dataDirectory: $1) }
    }
  }
}
