package import ClusterControl
package import Host
package import LocalMasters
import LocalNodes
import NodeSupervisor
package import StoreConfiguration

/// What `tern up` adds to the masters: the API servers and their load balancer and, as their clients, the
/// schedulers, the controller managers and the nodes.
package final class KubernetesLayer: ClusterLayer {
  private let host: NodeHost
  private let hadNetwork: Bool
  private let created: CreatedPaths
  private let user: InvokingUser?
  private let apiServers: APIServerGroup?
  private let workloads: WorkloadGroup?
  /// For the real nodes, which boot while the API servers start.
  private var holds: [BootHold] = []

  /// Creates the credentials and the network that the servers need, and starts none of them.
  package init(_ configuration: ClusterConfiguration, dataDirectory: String) throws {
    let host = NodeHost(dataDirectory: dataDirectory)
    let hadNetwork = host.isActive
    let user = InvokingUser(dataDirectory: dataDirectory, hasRealNodes: hadNetwork)
    var created = CreatedPaths()
    // `tern-masters` refuses a data directory with these credentials, and the plan's address ranges are final.
    for path in [host.directory + "/kubernetes", host.planFile] { created.willCreate(path) }
    for index in 0..<min(configuration.nodes?.count ?? 0, NodeConfiguration.maxRealNodes) {
      created.willCreate(host.node(index + 1).directory)
    }
    do {
      (apiServers, workloads) = try Self.prepare(configuration, on: host, user: user)
    } catch {
      if !hadNetwork, host.isActive { try? host.removeAll() }
      created.remove()
      throw error
    }
    (self.host, self.hadNetwork, self.created, self.user) = (host, hadNetwork, created, user)
  }

  private static func prepare(_ configuration: ClusterConfiguration, on host: NodeHost, user: InvokingUser?)
    throws -> (APIServerGroup?, WorkloadGroup?)
  {
    do throws(CommandFailure) {
      let nodes = configuration.nodes
      _ = try RegistryHosts(
        mirrors: nodes?.registryMirrors ?? [], httpRegistries: nodes?.httpRegistries ?? [])
    } catch {
      throw CommandFailure("[nodes]: \(error)", status: .configuration)
    }
    let runtime = try NodeRuntime.prepare(configuration, on: host, user: user)
    if let plan = runtime.plan { NodeEnvironment.exemptFromProxies(plan) }
    guard let api = configuration.kubernetes else { return (nil, nil) }
    let apiServers = try APIServerGroup(
      api, store: configuration, evictionDelay: configuration.nodes?.evictionDelay, runtime: runtime,
      services: try host.savedPlan()?.stacks.map(\.services) ?? [], directory: host.directory)
    let workloads = try configuration.nodes.map { nodes in
      try WorkloadGroup(
        nodes, runtime: runtime, api: api.address, apiServers: apiServers.layout, directory: host.directory)
    }
    return (apiServers, workloads)
  }

  package var servers: [LocalServer] { apiServers?.servers ?? [] }
  package var clients: [LocalServer] { workloads?.servers ?? [] }

  package func didCreate(_ directories: [String]) { user?.grantAccess(through: directories) }

  package func undoPreparation() {
    if !hadNetwork, host.isActive { try? host.removeAll() }
    created.remove()
  }

  package func cleanUp() throws(CommandFailure) { try host.removeAll() }

  package func hold(_ client: LocalServer) -> Bool {
    guard let hold = workloads?.earlyNode(of: client).flatMap({ BootHold($0) }) else { return false }
    holds.append(hold)
    return true
  }

  package func releaseClients() { holds = [] }

  package func watch(forLiveView: Bool, _ pace: PollPace) -> [Task<Void, Never>] {
    [apiServers?.watch(forLiveView: forLiveView, pace), workloads?.watch(forLiveView: forLiveView, pace)]
      .compactMap { $0 }
  }

  package var acceptsClients: Bool { apiServers?.hasReadyServer == true && workloads?.canStart != false }
  package var unreadyServers: [String] { apiServers?.unready ?? [] }
  package var unreadyClients: [String] { workloads?.unready ?? [] }

  package var progress: Int {
    (apiServers.map { $0.layout.listening.count - $0.unready.count } ?? 0) + (workloads?.progress ?? 0)
  }

  package func rows(servers: ArraySlice<LocalServer>, clients: ArraySlice<LocalServer>) -> [ServerRow] {
    (apiServers?.rows(servers) ?? []) + (workloads?.rows(clients) ?? [])
  }

  package var welcome: Welcome {
    let parts = [apiServers?.welcome, workloads?.welcome].compactMap { $0 }
    return Welcome(events: parts.flatMap(\.events), hints: parts.flatMap(\.hints))
  }
}
