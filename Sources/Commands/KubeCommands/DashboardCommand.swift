import APICredentials
import ArgumentParser
import ClusterControl
import CommandSupport
import Dashboard
import Glibc
import Host
import KubeClient
import Logging
import MachineState
import StoreConfiguration

struct DashboardCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dashboard",
    abstract: "Serve a web page that shows a cluster's masters, failovers, nodes and pods.",
    discussion: """
      It prints the page's address, which contains a token that is new at each start. The page shows no values \
      of keys or Secrets.

      --endpoints selects the store and --kubeconfig selects Kubernetes; either may be left out. Without both, it \
      shows the cluster of the configuration file, or that of this master. With authentication, the store's user needs the root role.

      `tern up` starts a dashboard itself. Only that one has buttons to kill, pause and restart servers, and to \
      run a write load.

      It serves plain HTTP. From another machine, use an SSH tunnel or a proxy that adds TLS.
      """)

  @OptionGroup var target: TargetOptions

  @Option(
    help: ArgumentHelp("Kubeconfig with the API server and the credentials.", valueName: "file"),
    completion: .file())
  var kubeconfig: String?

  @Option(help: ArgumentHelp("Address to listen on. Port 0 is any free port.", valueName: "host:port"))
  var listen = DashboardAddress.standard

  @Option(
    help: ArgumentHelp(
      "Host name under which the page may be opened, besides localhost and IP addresses. May be repeated.",
      valueName: "name"))
  var allowHost: [String] = []

  @Option(
    help: ArgumentHelp("Data directory of the `tern up` that starts this process.", visibility: .hidden))
  var upDirectory: String?

  func run() async throws {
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
    } else if target.endpoints != nil || kubeconfig == nil || !target.selection.arguments.isEmpty {
      server.store = try target.access()
    }
    if kubeconfig == nil, target.endpoints == nil, upDirectory == nil, target.cluster.meansThisMachine {
      server.kubeconfig = try Machine.load(.master, logger: logger).kubeconfig()
    } else if let path = try kubeconfig ?? localKubeconfig() {
      do {
        server.kubeconfig = try KubeConfig.load(path: path)
      } catch {
        throw CommandFailure("--kubeconfig: \(error)", status: .configuration)
      }
    }
    if let warning = DashboardAddress.warning(for: address) { StandardError.print(warning) }
    try await daemon.run(logger: logger) { [server] in try await server.run() }
  }

  /// The kubeconfig that `tern up` has written for the configured cluster.
  private func localKubeconfig() throws -> String? {
    guard target.endpoints == nil else { return nil }
    let configuration = try target.selection.load()
    let directory = target.selection.dataDirectory(of: configuration)
    let file = ClusterCredentials(directory: directory + "/kubernetes").kubeconfigFile
    return configuration.kubernetes != nil && access(file, F_OK) == 0 ? file : nil
  }
}
