import Host
import KubeClient
import KubeObject
import NIOPosix
import StoreConfiguration

/// Makes clients of the API that have a connection each, and know nothing but the balancer's address.
struct APIConnector: Sendable {
  /// Enough to catch up with the connections that a cluster's components have to another server.
  private static let maxConnections = 256
  private static let quickConnections = 24

  let config: KubeConfig

  /// With `address`, the client bypasses the balancer.
  func client(of address: Address? = nil) throws -> KubeClient {
    var config = config
    if let address {
      config.servers = [
        ServerAddress(host: address.isWildcard ? "127.0.0.1" : address.host, port: address.port)
      ]
    }
    config.usesEnvironmentProxy = false
    var client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton)
    client.userAgent = "tern-failover"
    return client
  }

  /// Returns `count` clients that the balancer has connected to `victim`, followed by `others` clients that it has
  /// connected elsewhere.
  ///
  /// The balancer prefers the server with the fewest connections, which is the victim of the round before. So
  /// all new clients could miss this round's victim, and would measure nothing.
  func clients(
    _ count: Int, on victim: Address?, others: Int, traffic: KubeClient.Traffic = .requests
  ) async throws -> [KubeClient] {
    var opened: [KubeClient] = []
    defer { for client in opened { client.close() } }
    var identity: String?
    if let victim {
      opened.append(try self.client(of: victim))
      identity = try await Self.server(of: opened[0])
    }
    var chosen: [Int] = []
    var rest: [Int] = []
    while chosen.count < count || rest.count < others {
      guard opened.count < Self.maxConnections else {
        throw CommandFailure("the balancer does not use all API servers; see its log")
      }
      // While the balancer still avoids a server, a burst of handshakes would only load the cluster.
      if opened.count > Self.quickConnections { try await Task.sleep(for: .milliseconds(50)) }
      var client = try self.client()
      client.traffic = traffic
      opened.append(client)
      let server = try await Self.server(of: client)
      if identity == nil ? chosen.count < count : server == identity {
        chosen.append(opened.count - 1)
      } else {
        rest.append(opened.count - 1)
      }
    }
    let kept = Array(chosen.prefix(count) + rest.prefix(others))
    let clients = kept.map { opened[$0] }
    opened = opened.indices.filter { !kept.contains($0) }.map { opened[$0] }
    return clients
  }

  private static func server(of client: KubeClient) async throws -> String {
    let versions = try await client.raw("GET", "/api").json()
    return versions.array(at: "serverAddressByClientCIDRs").first?.string(at: "serverAddress") ?? ""
  }
}
