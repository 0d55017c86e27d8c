import APICredentials
import ArgumentParser
import CommandSupport
import Glibc
import Host
import KubeClient
import KubeDashboard
import LocalCommands
import Logging
import MachineState
import StoreConfiguration

struct DashboardCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dashboard",
    abstract: "Serve a web page that shows a cluster's masters, failovers, nodes and pods.",
    discussion: DashboardArguments.discussion(
      selection: """
        --endpoints selects the store and --kubeconfig selects Kubernetes; either may be left out. Without both, \
        it shows the cluster of the configuration file, or that of this master.
        """))

  @OptionGroup var arguments: DashboardArguments

  @Option(
    help: ArgumentHelp("Kubeconfig with the API server and the credentials.", valueName: "file"),
    completion: .file())
  var kubeconfig: String?

  private var target: TargetOptions { arguments.target }

  func run() async throws {
    let showsStore = target.endpoints != nil || kubeconfig == nil || !target.selection.arguments.isEmpty
    try await arguments.serve(showsStore: showsStore) { upDirectory, logger in
      try loadKubeconfig(isUnderUp: upDirectory != nil, logger: logger).map {
        try KubernetesDashboard($0, upDirectory: upDirectory, logger: logger)
      }
    }
  }

  private func loadKubeconfig(isUnderUp: Bool, logger: Logger) throws -> KubeConfig? {
    if kubeconfig == nil, target.endpoints == nil, !isUnderUp, target.cluster.meansThisMachine {
      return try Machine.load(.master, logger: logger).kubeconfig()
    }
    guard let path = try kubeconfig ?? localKubeconfig() else { return nil }
    do {
      return try KubeConfig.load(path: path)
    } catch {
      throw CommandFailure("--kubeconfig: \(error)", status: .configuration)
    }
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
