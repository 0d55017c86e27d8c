internal import Host
package import KubeClient
internal import KubeObject
package import MachineState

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
          let config = KubeConfig.probing(
            server, knownServers: settings.apiServers, ca: keys.files["kubernetes/ca.crt"] ?? [])
          return await config.reachesTrustedServer(path: "/version", timeout: .seconds(5)) ? server : nil
        }
      }
      return await group.reduce(into: []) { if let server = $1 { $0.append(server) } }.sorted {
        $0.host < $1.host
      }
    }
  }
}

extension KubeConfig {
  /// A cluster may have rotated its CAs since its backup, so any certificate counts at its known addresses. That is
  /// safe, because the request carries no credentials.
  static func probing(_ server: ServerAddress, knownServers: [ServerAddress], ca: [UInt8]) -> KubeConfig {
    var config = KubeConfig(
      server: server, trust: knownServers.contains(server) ? .anyone : .caBundle(.bytes(ca)))
    (config.serverName, config.usesEnvironmentProxy) = ("kubernetes", false)
    return config
  }
}
