internal import ComponentHost
internal import HTTP
internal import KubeObject
internal import Logging
internal import NIOCore

/// Keeps a server on each health check node port. It has a task of its own, so a taken port delays no route.
struct HealthCheckServers {
  enum Input: Sendable {
    case ports([UInt16: ObjectKey])
    case retry
  }

  private static let retryInterval = TimeAmount.seconds(2)

  let endpoints: ProxyEndpoints
  let logger: Logger

  /// Returns when the task is cancelled.
  func run(_ inputs: AsyncStream<Input>, _ continuation: AsyncStream<Input>.Continuation) async {
    var wanted: [UInt16: ObjectKey] = [:]
    var servers: [UInt16: (service: ObjectKey, server: WebServer)] = [:]
    var retry: Scheduled<Void>?
    for await input in inputs {
      retry.take()?.cancel()
      if case .ports(let ports) = input { wanted = ports }
      for (port, old) in servers where wanted[port] != old.service {
        servers[port] = nil
        await old.server.drain(deadline: .now())
      }
      for (port, service) in wanted where servers[port] == nil {
        do {
          servers[port] = (service, try await listen(on: port, for: service))
        } catch {
          guard case .ports = input else { continue }
          logger.warning(
            "cannot serve the health check of \(service) on port \(port), and will retry: \(error)")
        }
      }
      if servers.count < wanted.count {
        retry = endpoints.link.loop.scheduleTask(in: Self.retryInterval) { _ = continuation.yield(.retry) }
      }
    }
    for entry in servers.values { await entry.server.drain(deadline: .now()) }
  }

  /// Listens on both families where the machine has IPv6.
  private func listen(on port: UInt16, for service: ObjectKey) async throws -> WebServer {
    let handler: @Sendable (WebRequest) async -> WebResponse = { [endpoints] _ in
      await endpoints.healthCheck(of: service)
    }
    if let server = try? await endpoints.listen(on: "::", port: Int(port), handler) { return server }
    return try await endpoints.listen(on: "0.0.0.0", port: Int(port), handler)
  }
}
