package import ArgumentParser
import ClusterControl
package import CommandSupport
import Host
package import LocalMasters
package import StoreConfiguration

/// `up` as `tern` and `tern-masters` share it: its flags, and the start of the cluster.
package struct UpArguments: ParsableArguments {
  package static let liveViewHelp = """
    On a terminal it shows the members, a chart of writes and latency, and the steps of each failover. There, l \
    starts a load whose writes are checked, x kills the leader, f freezes it, and b runs a short benchmark. The \
    leader is back after 2 seconds. A number or an arrow selects a server, k kills it, p pauses or resumes it, and \
    r restarts it.

    Without a terminal it prints a line for each event. Ctrl-C or q stops all servers gracefully. Each server \
    logs to tern.log in its directory.

    If some servers of the cluster are running already, it starts only the others. If all are running, it \
    exits with 75, unless --restart is given. Root cannot start a cluster whose data is another user's.

    It also starts a dashboard, a web page with the same controls and a write load, and prints its address. \
    \(ProgramName.quoting("status")) shows the address again.
    """

  @OptionGroup package var cluster: ClusterOptions

  @Flag(
    help: """
      Return when the cluster is ready, and leave it running until `down`. Fail if it makes no progress for \
      60 seconds.
      """)
  var detach = false

  @Flag(
    help: """
      Start servers again whenever they exit. With --detach, a background process does so until `down`, \
      and logs to up.log in the data directory. A killed node stays down until its pods have been replaced.
      """)
  var restart = false

  @Option(
    help: ArgumentHelp(
      "Address of the dashboard, or off. If the port is 0 or in use, any free port is taken.",
      valueName: "host:port|off"))
  var dashboard = DashboardAddress.standard

  package init() {}

  package func validate() throws {
    guard DashboardAddress.parse(dashboard) != nil || dashboard == "off" else {
      throw ValidationError("--dashboard: expected host:port or off, not '\(dashboard)'")
    }
  }

  /// Returns when the cluster has been stopped or, with `--detach`, as soon as it is ready.
  package func start(
    _ makeLayer: (ClusterConfiguration, _ dataDirectory: String) throws -> (any ClusterLayer)?
  ) throws {
    let address = DashboardAddress.parse(dashboard)
    if let warning = address.flatMap(DashboardAddress.warning) { StandardError.print(warning) }
    let startup = ClusterStartup(cluster.selection, detach: detach, restart: restart, dashboard: address)
    try startup.run(ownArguments: ["--dashboard", address?.description ?? "off"], makeLayer)
  }
}
