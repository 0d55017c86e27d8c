import ArgumentParser
import ClusterControl
import CommandSupport
import Host
import LocalCluster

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

      On a terminal it shows the leader, terms, indexes, write rate and lag, and has keys to kill, pause and \
      restart each server. Otherwise it prints a line for each event. Ctrl-C or q stops all servers \
      gracefully. Each server logs to tern.log in its directory.

      It also starts a dashboard, a web page with the same controls and a write load, and prints its address. \
      `tern status` shows the address again.

      If some servers of the cluster are running already, it starts only the others. If all are running, it \
      exits with 75, unless --restart is given.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(help: "Return when the cluster is ready, and leave it running until `tern down`.")
  var detach = false

  @Flag(
    help: """
      Start servers again whenever they exit. With --detach, a background process does so until `tern down`, \
      and logs to up.log in the data directory. A killed node stays down until its pods have been replaced.
      """)
  var restart = false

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
    try ClusterStartup.run(cluster.selection, detach: detach, restart: restart, dashboard: address)
  }
}
