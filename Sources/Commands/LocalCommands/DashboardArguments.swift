package import ArgumentParser
package import ClusterControl
package import CommandSupport
package import Dashboard
import Host
package import Logging
import StoreConfiguration

/// `dashboard` as `tern` and `tern-masters` share it: its flags, and the start of the server.
package struct DashboardArguments: ParsableArguments {
  /// - Parameter selection: How the program's flags choose what is shown.
  package static func discussion(selection: String) -> String {
    """
    It prints the page's address, which contains a token that is new at each start. The page shows no values \
    of keys or Secrets.

    \(selection) With authentication, the store's user needs the root role.

    \(ProgramName.quoting("up")) starts a dashboard itself. Only that one has buttons to kill, pause and restart \
    servers, and to run a write load.

    It serves plain HTTP. From another machine, use an SSH tunnel or a proxy that adds TLS.
    """
  }

  @OptionGroup package var target: TargetOptions

  @Option(help: ArgumentHelp("Address to listen on. Port 0 is any free port.", valueName: "host:port"))
  var listen = DashboardAddress.standard

  @Option(
    help: ArgumentHelp(
      "Host name under which the page may be opened, besides localhost and IP addresses. May be repeated.",
      valueName: "name"))
  var allowHost: [String] = []

  @Option(help: ArgumentHelp("Data directory of the `up` that starts this process.", visibility: .hidden))
  var upDirectory: String?

  package init() {}

  /// Serves until the process is told to stop or, under `up`, until the cluster is gone.
  /// - Parameter makeLayer: It is given the directory of the `up` that has started this process, if one has.
  package func serve(
    showsStore: Bool = true, makeLayer: (DashboardDirectory?, Logger) throws -> (any DashboardLayer)?
  ) async throws {
    let daemon = Daemon()
    guard let address = DashboardAddress.parse(listen) else {
      throw ValidationError("--listen: expected host:port, not '\(listen)'")
    }
    let logger = Logger(
      label: "tern.dashboard", name: "dashboard", LogConfiguration(level: .info, format: .text))
    var server = DashboardServer(address: address, logger: logger)
    server.hostNames = allowHost
    server.upDirectory = upDirectory.map(DashboardDirectory.init)
    if upDirectory != nil {
      server.store = try target.localAccess()
    } else if showsStore {
      server.store = try await target.find()
    }
    server.layer = try makeLayer(server.upDirectory, logger)
    if let warning = DashboardAddress.warning(for: address) { StandardError.print(warning) }
    try await daemon.run(logger: logger) { [server] in try await server.run() }
  }
}
