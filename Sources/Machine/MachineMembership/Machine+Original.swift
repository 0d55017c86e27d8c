internal import Host
package import KubeClient
internal import KubeObject
package import MachineState
internal import NIOCore
internal import NIOPosix

extension Machine {
  /// Returns the API servers of a backup's cluster that still run, at its addresses or on this machine's link.
  /// This machine need not belong to a cluster.
  package func runningServers(of settings: ClusterSettings, keys: SharedKeys) async -> [ServerAddress] {
    let nearby =
      (try? await BlockingThread.run { LinkSearch.apiServers(near: self, for: .milliseconds(600)) }) ?? []
    let servers =
      settings.apiServers + nearby.map { ServerAddress(host: $0.text, port: MachineLayout.apiServerPort) }
    return await withTaskGroup(of: ServerAddress?.self) { group in
      for server in Set(servers) {
        group.addTask {
          // A cluster may be overloaded, or have rotated its CAs since the backup. So at its known addresses an open
          // port is enough.
          if settings.apiServers.contains(server) { return await server.acceptsConnections() ? server : nil }
          var config = KubeConfig(
            server: server, trust: .caBundle(.bytes(keys.files["kubernetes/ca.crt"] ?? [])))
          (config.serverName, config.usesEnvironmentProxy) = ("kubernetes", false)
          // This server has just responded to a ping, so it is worth waiting for.
          return await config.reachesTrustedServer(path: "/version", timeout: .seconds(30)) ? server : nil
        }
      }
      return await group.reduce(into: []) { if let server = $1 { $0.append(server) } }.sorted {
        $0.host < $1.host
      }
    }
  }
}

extension ServerAddress {
  /// The server's kernel accepts a connection however slow its process is.
  func acceptsConnections() async -> Bool {
    let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connectTimeout(.seconds(5))
    let channel = try? await bootstrap.connect(host: host, port: port).get()
    channel?.close(promise: nil)
    return channel != nil
  }
}
