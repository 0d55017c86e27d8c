package import ClusterControl
package import EtcdClient
import FailoverTest
import HTTP
import Host
package import Logging
import NIOCore
import NIOPosix
package import StoreConfiguration
import StoreMonitor

/// `tern dashboard`: serves the page and the state that it shows.
package struct DashboardServer: Sendable {
  /// Port 0 is any free one.
  package var address: Address
  /// The names that are accepted in the Host header, besides localhost and that of `address`.
  package var hostNames: [String] = []
  package var store: StoreAccess?
  package var layer: (any DashboardLayer)?
  /// This is set under `tern up`, and turns the actions on.
  package var upDirectory: DashboardDirectory?
  private let logger: Logger

  package init(address: Address, logger: Logger) {
    self.address = address
    self.logger = logger
  }

  /// Serves until the task is cancelled.
  package func run() async throws {
    let lock = try upDirectory.map { try DirectoryLock($0.path) }
    defer { withExtendedLifetime(lock) {} }
    let cluster = try observedCluster()
    let token = AccessPolicy.makeToken()
    let server = try await listen(
      RequestHandler(
        policy: AccessPolicy(token: token, hostNames: hostNames + [address.host]), cluster: cluster))
    logger.info("serving", metadata: ["address": "\(Address(host: address.host, port: server.port))"])
    let url = "http://\(Address(host: Self.reachable(address.host), port: server.port))/#token=\(token)"
    // Under `tern up`, standard output is a log file.
    if let upDirectory {
      try upDirectory.publish(url: url)
    } else {
      StandardOutput.print("dashboard: \(url)")
    }
    await cluster.run()
    upDirectory?.removeURL()
    await server.drain(deadline: .now() + .milliseconds(200))
  }

  private func observedCluster() throws -> ObservedCluster {
    var controls: ClusterControls?
    if let upDirectory, let store {
      let list = try upDirectory.processes()
      let processes = ProcessControl(list, directory: upDirectory, logger: logger)
      controls = ClusterControls(
        processes: processes, machines: MachineControl(list, processes: processes, layer: layer),
        load: WriteLoad(store: store), layer: layer)
    }
    return ObservedCluster(store: store.map { StoreMonitor($0) }, layer: layer, controls: controls)
  }

  private func listen(_ handler: RequestHandler) async throws -> WebServer {
    var limits = WebServer.Limits()
    limits.maxHeaderBytes = 16 << 10
    limits.maxConcurrentStreams = 16
    limits.maxConnections = 64
    limits.headerTimeout = .seconds(10)
    let group = MultiThreadedEventLoopGroup.singleton
    func start(port: Int) async throws -> WebServer {
      try await WebServer.start(host: address.host, port: port, group: group, tls: nil, limits: limits) {
        handler.respond(to: $0, at: .now)
      }
    }
    do {
      return try await start(port: address.port)
    } catch let error where upDirectory != nil && address.port != 0 {
      logger.warning("cannot listen on \(address), so another port is used: \(error)")
      return try await start(port: 0)
    } catch {
      throw CommandFailure("cannot listen on \(address): \(error). Choose another address with --listen.")
    }
  }

  /// A client cannot connect to a wildcard address.
  package static func reachable(_ host: String) -> String {
    Address(host: host, port: 0).isWildcard ? "127.0.0.1" : host
  }
}
