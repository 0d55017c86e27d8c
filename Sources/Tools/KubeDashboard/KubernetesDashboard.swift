package import ClusterControl
import ComponentHost
package import Dashboard
package import KubeClient
import KubeMonitor
package import Logging
import MachineFailover
import NIOPosix
package import StoreConfiguration

/// The dashboard's Kubernetes half: the control plane, nodes and pods, and the failovers that need the API.
package struct KubernetesDashboard: DashboardLayer {
  private let kubeconfig: KubeConfig
  private let monitor: KubeMonitor
  /// These two exist only under `tern up`.
  private let processes: [ProcessList.Entry]
  private let nodes: NodeControl?

  package init(_ kubeconfig: KubeConfig, upDirectory: DashboardDirectory?, logger: Logger) throws {
    self.kubeconfig = kubeconfig
    processes = try upDirectory?.processes().entries ?? []
    nodes = upDirectory.map { NodeControl(dataDirectory: $0.dataDirectory, logger: logger) }
    let apiServers = processes.filter { $0.kind == .apiserver }.flatMap { entry in
      entry.addresses.map {
        APIServerTarget(
          name: entry.name, address: ServerAddress(host: DashboardServer.reachable($0.host), port: $0.port))
      }
    }
    // Decoding a long list keeps a thread busy, and must not delay the page or the polls of the store.
    monitor = try KubeMonitor(
      config: kubeconfig, apiServers: apiServers, group: MultiThreadedEventLoopGroup(numberOfThreads: 1))
  }

  package func watch() async { await monitor.run() }

  package func view(_ page: NodePage, running: Set<String>) -> LayerJSON {
    monitor.setKnownInstances(
      processes.compactMap { process in
        ComponentRole(rawValue: process.kind.rawValue).map {
          KnownInstance(name: process.name, role: $0, isRunning: running.contains(process.name))
        }
      })
    return LayerJSON(monitor.view(NodeQuery(filter: page.filter, offset: page.offset, limit: page.limit)))
  }

  package func measureOutage(victim: Address?, fault: () -> Void, report: (OutageOutcome) -> Void) async {
    await APIWriteGap.measure(kubeconfig, victim: victim, fault: fault) { outcome in
      switch outcome {
      case .resumed(let gap): report(.resumed(after: gap))
      case .problem(let text): report(.problem(text))
      }
    }
  }

  package func loseNode() throws(Refusal) { try nodes?.loseNode() }
  package var nodeLoss: NodeLoss { nodes?.view ?? NodeLoss() }
  package func shutdown() async { await nodes?.shutdown() }
}
