internal import HTTP
internal import Inotify
package import KubeClient
package import Logging
package import NIOCore
internal import NIOPosix
package import TLS

/// The kubelet's HTTPS API: logs, streams into containers, pods, statistics and metrics.
package struct KubeletServer: Sendable {
  package struct Settings: Sendable {
    package var nodeName: String
    package var address = "0.0.0.0"
    package var port = 10250
    /// Client certificates that these CAs have signed are accepted. Changes to the file apply within a minute.
    package var clientCAFile: String?
    /// Whether a request without credentials counts as `system:anonymous`.
    package var allowsAnonymous = false
    /// Whether bearer tokens are accepted, by TokenReview.
    package var reviewsTokens = true
    /// Whether requests are authorized by SubjectAccessReview. If not, whoever is authenticated may do everything.
    package var reviewsAccess = true
    /// For how long the results of those reviews are kept. The defaults are upstream's.
    package var tokenLifetime = Duration.seconds(120)
    package var decisionLifetime = (allowed: Duration.seconds(300), denied: Duration.seconds(30))
    /// Whether logs, exec, attach, port forwarding, `/runningpods` and `/configz` are served.
    package var servesDebugging = true
    /// Whether `/logs` serves the files below `systemLogDirectory`. It also needs `servesDebugging`.
    package var servesSystemLogs = true
    package var systemLogDirectory = "/var/log"

    package init(nodeName: String) { self.nodeName = nodeName }
  }

  private let server: WebServer
  private let routes: Routes
  private let files: NIOThreadPool

  package var port: Int { server.port }

  /// Starts to listen. Without a `reviewer`, whatever needs a review by the API server is refused.
  package static func start(
    _ settings: Settings, tls: TLSServerContext, reviewer: KubeClient?, backend: any KubeletBackend,
    on loop: any EventLoop, logger: Logger
  ) async throws -> KubeletServer {
    let files = NIOThreadPool(numberOfThreads: 1)
    let reviews = Reviews(client: reviewer)
    let routes = Routes(
      authenticator: try KubeletAuthenticator(settings, reviews: reviews, files: files, logger: logger),
      authorizer: settings.reviewsAccess
        ? KubeletAuthorizer(settings, reviews: reviews) : nil,
      logs: LogEndpoint(
        backend: backend, files: files, watcher: await DirectoryWatcher.start(for: .contents, on: loop),
        loop: loop),
      systemLogs: settings.servesSystemLogs
        ? SystemLogEndpoint(root: settings.systemLogDirectory, files: files) : nil,
      streams: StreamEndpoints(backend: backend, client: WebClient(group: loop, options: .init())),
      backend: backend, nodeName: settings.nodeName, servesDebugging: settings.servesDebugging, logger: logger
    )
    var limits = WebServer.Limits()
    limits.maxConnections = min(limits.maxConnections, 1024)
    limits.maxConcurrentStreams = 250
    limits.untrustedBytes = (perConnection: 4 << 20, total: 8 << 20)
    limits.trustedBytes = (perConnection: 16 << 20, total: 32 << 20)
    files.start()
    do {
      let server = try await WebServer.start(
        host: settings.address, port: settings.port, group: loop, tls: tls, limits: limits
      ) { await routes.respond(to: $0) }
      return KubeletServer(server: server, routes: routes, files: files)
    } catch {
      await release(routes, files)
      throw error
    }
  }

  /// Closes all connections, open logs and streams included.
  package func stop() async {
    await server.drain(deadline: .now() + .milliseconds(200))
    await Self.release(routes, files)
  }

  private static func release(_ routes: Routes, _ files: NIOThreadPool) async {
    routes.streams.client.close()
    await routes.logs.watcher?.stop()
    try? await files.shutdownGracefully()
  }
}
