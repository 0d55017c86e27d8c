import ArgumentParser
import ClusterControl
import CommandSupport
import Host
import LocalCluster
import LocalMasters
import StoreConfiguration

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

      It also starts a dashboard, a web page with the same controls and a write load, and prints its address. \
      `tern status` shows the address again.
      """)

  @OptionGroup var arguments: UpArguments

  @Option(
    help: ArgumentHelp(
      "Address of the dashboard, or off. If the port is 0 or in use, any free port is taken.",
      valueName: "host:port|off"))
  var dashboard = DashboardAddress.standard

  func run() throws {
    let address = DashboardAddress.parse(dashboard)
    guard address != nil || dashboard == "off" else {
      throw ValidationError("--dashboard: expected host:port or off, not '\(dashboard)'")
    }
    if let warning = address.flatMap(DashboardAddress.warning) { StandardError.print(warning) }
    let startup = ClusterStartup(
      arguments.cluster.selection, detach: arguments.detach, restart: arguments.restart, dashboard: address)
    try startup.run(ownArguments: ["--dashboard", address?.description ?? "off"]) {
      try KubernetesLayer($0, dataDirectory: $1)
    }
  }
}
