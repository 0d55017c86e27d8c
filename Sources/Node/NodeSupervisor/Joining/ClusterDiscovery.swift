internal import BootstrapTokens
internal import Host
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
package import Logging
internal import NIOCore
internal import NIOPosix
internal import PKI

/// Finds a cluster's CA by its pin, which a machine must do before it sends a token.
package enum ClusterDiscovery {
  /// Returns in PEM those CAs that the servers publish and that have one of the pins.
  ///
  /// It waits for a server to answer: for `timeout`, or else until the task is cancelled.
  package static func pinnedCA(
    servers: [ServerAddress], pins: [String], timeout: Duration? = nil, logger: Logger? = nil
  ) async throws -> [UInt8] {
    precondition(!servers.isEmpty && servers.allSatisfy(\.isSecure))
    let deadline = timeout.map { ContinuousClock.now + $0 }
    let config = KubeConfig(server: servers[0], more: Array(servers.dropFirst()), trust: .anyone)
    while true {
      do {
        return try pinnedCA(in: await connect(config, clusterInfo), pins: pins)
      } catch let status as APIStatus {
        guard status.code >= 500 else {
          throw CommandFailure(
            "cannot read kube-public/cluster-info: \(status.message). `tern token create` publishes it, and the "
              + "API servers must allow anonymous requests.")
        }
        if let deadline, ContinuousClock.now >= deadline {
          throw CommandFailure(
            "no API server answers: \(status.message). Check the address, and that no firewall blocks its port."
          )
        }
        logger?.warning("cannot read cluster-info: \(status.message)")
      }
      try await Task.sleep(for: .seconds(2))
    }
  }

  /// Returns cluster-info, or nil if no server responds. Nothing vouches for it, so it may only cause a refusal.
  package static func unverifiedInfo(servers: [ServerAddress]) async -> JSONValue? {
    guard let first = servers.first else { return nil }
    let config = KubeConfig(server: first, more: Array(servers.dropFirst()), trust: .anyone)
    return try? await connect(config, clusterInfo)
  }

  /// Runs `body` with a client of its own, which leaves no thread behind. Like every client it follows no redirect.
  package static func connect<Result>(
    _ config: KubeConfig, _ body: (KubeClient) async throws -> Result
  ) async throws -> Result {
    let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    defer { threads.shutdownGracefully { _ in } }
    var client = try KubeClient(config, group: threads)
    defer { client.close() }
    client.timeout = .seconds(10)
    return try await body(client)
  }

  /// The response comes from an unverified server, so its size is limited.
  private static func clusterInfo(_ client: KubeClient) async throws -> JSONValue {
    let path = RequestText.path(ConfigMap.resource, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
    let response = try await client.stream(path, query: [], accept: "application/json")
    var body: [UInt8] = []
    while body.count <= 2 << 20, let bytes = try await response.next() { body += bytes }
    return (try? JSONValue.parse(body)) ?? .null
  }

  static func pinnedCA(in info: JSONValue, pins: [String]) throws(CommandFailure) -> [UInt8] {
    let offered = ClusterInfo.certificates(in: info)
    let pinned = offered.filter { pins.contains(ClusterInfo.pin(of: $0)) }
    guard !pinned.isEmpty else {
      throw CommandFailure(
        "the server's CA does not match --ca-hash, so the token was not sent. Check the address, and copy the "
          + "whole command from `tern token create`.")
    }
    return Array(pinned.map(\.pem).joined().utf8)
  }
}
