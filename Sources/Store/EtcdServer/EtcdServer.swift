package import HTTP2
package import Logging
package import Member
package import MetricTypes
package import NIOCore
import Primitives
import Sockets
package import StoreAuthentication
package import StoreConfiguration
package import TLS

/// Where a server listens and what bounds it.
package struct EtcdServerConfiguration: Sendable {
  package struct Address: Sendable, CustomStringConvertible {
    /// With a slash, it is the path of a Unix socket.
    package var host: String
    /// 0: any free one.
    package var port: Int
    package var tls: ServerTLS?

    package init(host: String, port: Int, tls: ServerTLS? = nil) {
      self.host = host
      self.port = port
      self.tls = tls
    }

    package var description: String {
      host.contains("/") ? host : HostText.joined(host, port: port)
    }
  }

  /// The version of etcd whose API is served.
  package static let etcdVersion = "3.7.0"

  /// At least one.
  package var clients: [Address]
  /// These serve only the pages, which the client addresses have too.
  package var metrics: [Address]
  /// As clients see it; they parse it as a semantic version, and a kube-apiserver wants 3.5.13 or later.
  package var version = Self.etcdVersion
  package var limits = ServiceLimits()
  package var gateway = GatewayConfiguration()
  package var transport = ServerLimits()
  package var descriptors = DescriptorBudget.current
  package var authenticator = StoreAuthenticator()

  package init(clients: [Address], metrics: [Address] = []) {
    precondition(!clients.isEmpty)
    self.clients = clients
    self.metrics = metrics
  }
}

/// The etcd v3 API of one member: its listeners and services.
package final class EtcdServer: Sendable {
  package let services: Services
  private let listeners: Listeners
  private let pools: WorkerPools

  private init(services: Services, listeners: Listeners, pools: WorkerPools) {
    self.services = services
    self.listeners = listeners
    self.pools = pools
  }

  /// The first of them.
  package var clientAddress: SocketAddress { listeners.clients[0].localAddress }
  package var clientAddresses: [SocketAddress] { listeners.clients.map(\.localAddress) }

  /// Starts to serve `member` on the loops of `group`. Metrics of other parts go into `registry`.
  package static func start(
    member: any ServingMember, configuration: EtcdServerConfiguration, group: any EventLoopGroup,
    logger: Logger, registry: MetricsRegistry = MetricsRegistry()
  ) async throws -> EtcdServer {
    let pools = WorkerPools()
    do {
      let services = Services(
        member: member, loops: group, limits: configuration.limits, logger: logger,
        version: configuration.version, pools: pools, registry: registry,
        authenticator: configuration.authenticator)
      try await services.start().get()
      let listeners = try await Listeners(
        configuration, router: services.withGateway(configuration), rotation: ClientRotation(member: member),
        pages: StatusPages.responder(services, loops: group),
        group: group,
        logger: logger)
      return EtcdServer(services: services, listeners: listeners, pools: pools)
    } catch {
      await pools.shutdown()
      throw error
    }
  }

  /// Takes no new connections, ends the streams so that their clients go elsewhere, lets other calls
  /// end within `grace`, and closes what is left. The metrics listener goes last.
  package func stop(grace: TimeAmount) async {
    services.endStreams()
    await listeners.shutDown(within: grace)
    await pools.shutdown()
  }
}
