internal import Admission
internal import Forwarding
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
package import Logging
internal import NIOCore
internal import NIOPosix
internal import PKI
internal import ServiceAllocation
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
  }

  /// Serves until the task is cancelled; then says that it goes, answers what it was asked, and returns.
  /// - companion: runs beside the server, from when it is ready to its end.
  package static func run(
    _ options: APIServerOptions, logger: Logger,
    companion: @escaping @Sendable (Loopback) async -> Void = { _ in }
  ) async throws {
    let credentials = try ServerCredentials(options)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: options.threads)
    let store = EtcdStore(endpoints: options.stores, on: group)
    let components = try ServerComponents(options, credentials, store: store, group: group)
    let tls = try TLSServerContext(
      chain: credentials.chain, key: credentials.key, clientCAs: credentials.clientCAs)
    let hooks = PostStartHooks(
      components: components, options: options, credentials: credentials, logger: logger)
    let pipeline = components.pipeline
    let server = try await WebServer.start(host: options.host, port: options.port, group: group, tls: tls) {
      await pipeline.respond($0)
    }
    logger.info(
      "serving", metadata: ["address": "\(options.host):\(server.port)", "version": "\(ServerVersion.git)"])
    let isLocal = ["0.0.0.0", "::"].contains(options.host)
    let loopback = Loopback(
      host: isLocal ? "127.0.0.1" : options.host, port: server.port, token: components.loopbackToken,
      caBundle: credentials.clientCABundle)
    let work = Task {
      await hooks.run { await companion(loopback) }
    }
    try? await Task.sleep(for: .seconds(Int64.max / 2_000_000_000))
    // From here on this task is cancelled: what has to wait does so in another.
    await Task.detached {
      components.health.add(HealthChecks.Check("shutdown", .readiness) { "process is shutting down" })
      try? await Task.sleep(for: .seconds(options.shutdownDelay))
      work.cancel()
      await server.drain(deadline: .now() + .seconds(30)) { components.watches.close() }
      await work.value
      components.stopCaches()
      await store.shutdown()
    }.value
    try await group.shutdownGracefully()
  }
}
