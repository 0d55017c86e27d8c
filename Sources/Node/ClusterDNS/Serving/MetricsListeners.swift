internal import HTTP
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Serves `/metrics` in plain HTTP to anyone, as CoreDNS does. It has its own thread, so that scrapes do not hold up
/// queries.
struct MetricsListeners {
  private let port: Int
  private let page: @Sendable () async -> [UInt8]
  private let logger: Logger
  private let thread = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  private var servers: [String: WebServer] = [:]
  private var hasWarned = false

  init(port: Int, logger: Logger, page: @escaping @Sendable () async -> [UInt8]) {
    self.port = port
    self.logger = logger
    self.page = page
  }

  /// Names must resolve even if the port is taken, so a failure is left to the next call.
  mutating func listen(on hosts: [String]) async {
    for host in servers.keys where !hosts.contains(host) {
      await servers.removeValue(forKey: host)?.drain(deadline: .now())
    }
    var limits = WebServer.Limits()
    (limits.maxConnections, limits.maxConcurrentStreams, limits.maxHeaderBytes) = (16, 4, 32 << 10)
    for host in hosts where servers[host] == nil {
      do {
        servers[host] = try await WebServer.start(
          host: host, port: port, group: thread, tls: nil, limits: limits
        ) {
          [page] request in
          guard request.path == "/metrics" else {
            return .full(status: 404, headers: [:], body: Array("not found: try /metrics".utf8))
          }
          return .full(
            status: 200, headers: ["content-type": "text/plain; version=0.0.4"], body: await page())
        }
      } catch {
        guard !exchange(&hasWarned, with: true) else { continue }
        let remedy = "choose another --metrics-port, or 0 for none"
        logger.warning(
          "cannot serve metrics on \(host) port \(port), and will try again: \(error); \(remedy)")
      }
    }
  }

  mutating func close() async {
    await listen(on: [])
    try? await thread.shutdownGracefully()
  }
}
