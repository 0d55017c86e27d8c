internal import Host
package import KubeClient
internal import KubeObject
package import MachineState
internal import NIOCore
internal import NIOPosix

extension Machine {
  /// Looks for the API servers of a backup's cluster, at its addresses and on this machine's link.
  /// This machine need not belong to a cluster.
  package func originalServers(of settings: ClusterSettings, keys: SharedKeys) async -> [ServerAddress:
    OriginalProbe.State]
  {
    let nearby =
      (try? await BlockingThread.run { LinkSearch.apiServers(near: self, for: .milliseconds(600)) }) ?? []
    let servers =
      settings.apiServers + nearby.map { ServerAddress(host: $0.text, port: MachineLayout.apiServerPort) }
    return await withTaskGroup(of: (ServerAddress, OriginalProbe.State).self) { group in
      for server in Set(servers) {
        let probe = OriginalProbe(
          server, known: settings.apiServers, ca: keys.files["kubernetes/ca.crt"] ?? [])
        group.addTask { (server, await probe.run()) }
      }
      return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
    }
  }
}

/// Finds out whether the server at one address belongs to a backup's cluster, and runs.
package struct OriginalProbe: Sendable {
  package enum State: Sendable {
    case running
    /// The address is unreachable, refuses the connection, or belongs to another cluster.
    case absent
    /// The probe has timed out, as it does both for a lost machine on another network and behind a firewall.
    case silent

    init(isFound: Bool, after elapsed: Duration) {
      self = isFound ? .running : elapsed < OriginalProbe.connectTimeout ? .absent : .silent
    }
  }

  static let connectTimeout = Duration.seconds(5)

  private let server: ServerAddress
  /// A cluster may be overloaded, or have rotated its CAs since the backup. So at its known addresses an open port is
  /// enough, and this is nil. Any other server must have a certificate of the backup's CA.
  private(set) var verification: KubeConfig?

  init(_ server: ServerAddress, known: [ServerAddress], ca: [UInt8]) {
    self.server = server
    guard !known.contains(server) else { return }
    var config = KubeConfig(server: server, trust: .caBundle(.bytes(ca)))
    (config.serverName, config.usesEnvironmentProxy) = ("kubernetes", false)
    verification = config
  }

  func run() async -> State {
    let start = Clocks.uptime
    let isFound = await findsServer()
    return State(isFound: isFound, after: Clocks.uptime - start)
  }

  private func findsServer() async -> Bool {
    guard let verification else { return await server.acceptsConnections() }
    // This server has just responded to a ping, so it is worth waiting for.
    return await verification.reachesTrustedServer(path: "/version", timeout: .seconds(30))
  }
}

extension ServerAddress {
  /// The server's kernel accepts a connection however slow its process is.
  func acceptsConnections() async -> Bool {
    let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connectTimeout(
      TimeAmount(OriginalProbe.connectTimeout))
    let channel = try? await bootstrap.connect(host: host, port: port).get()
    channel?.close(promise: nil)
    return channel != nil
  }
}
