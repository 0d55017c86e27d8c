internal import Admission
internal import EtcdClient
internal import FailureDetection
internal import Forwarding
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
package import Logging
internal import NIOCore
internal import NIOPosix
package import PKI
internal import ServiceAllocation
internal import Sockets
internal import Synchronization
internal import TLS
internal import WatchCache

/// One API server, from its start to its end. All that it knows beyond its options is in the store.
package enum APIServerInstance {
  /// How a program beside the server in its process reaches it, with every right.
  package struct Loopback: Sendable {
    package var host: String
    package var port: Int
    package var token: String
    /// PEM; what pods are to know the servers by. Empty where there is none.
    package var caBundle: String
    /// The key that signs service account tokens.
    package var tokenSigningKey: PrivateKey
  }

  private enum Phase { case starting, serving, stopping }

  /// Serves until the task is cancelled; then says that it goes, answers what it was asked, and returns.
  /// - companion: runs beside the server, from when it is ready to its end. It is restarted when the CA
  ///   bundle or the token signing key changes.
  package static func run(
    _ options: APIServerOptions, logger: Logger,
    companion: @escaping @Sendable (Loopback) async -> Void = { _ in }
  ) async throws {
    let credentials = try ServerCredentials(options)
    let storeTLS =
      options.storeTLS == TLSFiles() ? nil : try ClientTLS(.init(files: options.storeTLS), logger: logger)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: options.threads)
    group.joinHeartbeat()
    let stores = ConnectedStore.all(options, tls: storeTLS, group: group, logger: logger)
    let components = try ServerComponents(
      ServerContext(options, stores: stores, group: group, logger: logger), credentials)
    let clientCAs = credentials.acceptedCAs
    let tls = try TLSServerContext(
      chain: credentials.serving.value.chain, key: credentials.serving.value.key,
      clientCAs: clientCAs.isEmpty ? nil : clientCAs, protocols: options.tlsProtocols)
    let controller = CredentialsController(
      credentials, options: options, components: components, tls: tls, logger: logger)
    let hooks = PostStartHooks(
      components: components, options: options, credentials: controller, logger: logger)
    let pipeline = components.pipeline
    var limits = WebServer.Limits()
    limits.onConnectionLimit = { [limit = limits.maxConnections] in
      logger.warning(
        "too many connections; closing idle ones or refusing new ones", metadata: ["limit": "\(limit)"])
    }
    let server = try await WebServer.start(
      host: options.host, port: options.port, group: group, tls: tls, limits: limits,
      proxyKey: { ProxyHeader.Key(controller.current.accountKeys.value.signing) },
      handler: { request in
        guard request.path == "/readyz" else { return await pipeline.respond(request) }
        return ProxyHeader.offering(in: await pipeline.respond(request))
      })
    let phase = Mutex(Phase.starting)
    let pings = await PingResponder.start(on: [server.address], logger: logger) {
      [fitness = components.fitness] in
      phase.withLock { $0 == .serving } ? fitness.condition : .inTransition
    } drain: { token in
      server.drainConnection(token).map { $0 ? .busy : .idle }
    }
    logger.info(
      "serving", metadata: ["address": "\(options.host):\(server.port)", "version": "\(ServerVersion.git)"])
    let isLocal = ["0.0.0.0", "::"].contains(options.host)
    let (host, port) = (isLocal ? "127.0.0.1" : options.host, server.port)
    let work = Task {
      await hooks.run {
        phase.withLock { if $0 == .starting { $0 = .serving } }
        await controller.withPodCredentials { bundle, key in
          await companion(
            Loopback(
              host: host, port: port, token: credentials.loopbackToken, caBundle: bundle, tokenSigningKey: key
            ))
        }
      }
    }
    let endpoint = Task { await hooks.publishEndpoint() }
    for await _ in components.servers.drains.stream { server.drainConnections() }
    // From here on this task is cancelled: what has to wait does so in another.
    phase.withLock { $0 = .stopping }
    await Task.detached {
      components.health.add(HealthChecks.Check("shutdown", .readiness) { "process is shutting down" })
      // The nodes' proxies need the delay too, or they would send new connections to a closed port.
      endpoint.cancel()
      try? await Task.sleep(for: options.shutdownDelay)
      work.cancel()
      await server.drain(deadline: .now() + TimeAmount(options.shutdownTimeout)) {
        components.watches.close()
      }
      await pings.stop()
      await endpoint.value
      await work.value
      for part in components.extensions { await part.shutDown() }
      components.stopCaches()
      for store in stores { await store.client.shutdown() }
    }.value
    try await group.shutdownGracefully()
  }
}
