internal import BootstrapTokens
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Logging
internal import MachineState
internal import NIOPosix

/// Keeps the servers in a node's kubeconfig current, so that it finds the cluster after all masters were replaced.
struct NodeUpkeep: Sendable {
  let machine: Machine
  let inbox: MachineSupervisor.Inbox

  /// Runs until the task is cancelled.
  func run() async {
    var running: [ServerAddress]?
    await RetryLoop.run("update this node's list of API servers", logger: machine.logger) {
      running = try running ?? machine.kubeconfig().servers
      try await machine.withAPI { client in
        // A node may not watch cluster-info, but it may watch this, which changes when API servers come and go.
        let selection = try await ObjectSelection(
          EndpointSlice.resource, namespace: "default", name: "kubernetes", client)
        // It gives the masters time to publish the change, and spreads the requests and restarts of many nodes.
        try await Task.sleep(for: .milliseconds(Int.random(in: 2000...5000)))
        let servers = try await update()
        if ServerLists.needsRestart(running: running ?? [], current: servers) {
          machine.logger.notice("restarting the node's components, so that they know the present API servers")
          inbox.send(.restart(.node))
          running = servers
        }
        try await ObjectSelection.waitForChange([selection], client)
      }
    }
  }

  private func update() async throws -> [ServerAddress] {
    // Only anonymous requests may read it. The server is verified as always.
    var anonymous = try machine.kubeconfig()
    anonymous.identity = nil
    let client = try KubeClient(anonymous, group: MultiThreadedEventLoopGroup.singleton)
    defer { client.close() }
    let path = RequestText.path(.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
    let published = ServerLists.servers(in: try await client.raw("GET", path).json())
    var config = try machine.kubeconfig()
    let servers = ServerLists.following(published, from: config.servers)
    guard servers != config.servers else { return servers }
    config.servers = servers
    try SmallFile.replace(machine.layout.nodeKubeconfig, with: config.fileContents(user: "node"), mode: 0o600)
    machine.logger.info(
      "the API servers have changed",
      metadata: ["servers": "\(servers.map(\.description).joined(separator: ","))"])
    return servers
  }
}
