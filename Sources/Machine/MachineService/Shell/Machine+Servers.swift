internal import BootstrapTokens
internal import Host
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
package import MachineState
internal import Timing

extension Machine {
  /// For a node that has just joined: its components should start with all masters, and a join command may be older
  /// than some of them.
  package func learnServers() async throws {
    _ = try await followServers(in: withAPI { try await Self.clusterInfo($0) })
  }

  package func publishedServers(asking server: ServerAddress) async throws -> [ServerAddress] {
    var config = try kubeconfig()
    config.servers = [server]
    return try await withTimeout(.seconds(20), throwing: CancellationError()) { [config] in
      ServerLists.servers(in: try await config.withClient { try await Self.clusterInfo($0) })
    }
  }

  private static func clusterInfo(_ client: KubeClient) async throws -> JSONValue {
    let path = RequestText.path(.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
    return try await client.raw("GET", path).json()
  }

  /// Writes the published servers to the node's kubeconfig, which its components follow. False if none of them responds.
  func followServers(in info: JSONValue) async throws -> Bool {
    var config = try kubeconfig()
    let servers = ServerLists.following(ServerLists.servers(in: info), from: config.servers)
    guard servers != config.servers else { return true }
    config.servers = servers
    // A restored store lists the lost masters until the new one has published itself.
    guard (try? await config.withClient { try await $0.raw("GET", "/version") }) != nil else { return false }
    try SmallFile.replace(layout.nodeKubeconfig, with: config.fileContents(user: "node"), mode: 0o600)
    logger.info(
      "the API servers have changed",
      metadata: ["servers": "\(servers.map(\.description).joined(separator: ","))"])
    return true
  }
}
