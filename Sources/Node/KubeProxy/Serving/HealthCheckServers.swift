internal import ComponentHost
internal import HTTP
internal import KubeObject
internal import Logging
internal import NIOCore
internal import Netlink

/// Keeps a server on each health check node port. It has a task of its own, so a taken port delays no route.
struct HealthCheckServers {
  enum Input: Sendable {
    case ports([UInt16: ObjectKey])
    /// The local addresses that serve the following ports, or nil for all.
    case ranges([CIDR]?)
    case retry
  }

  private struct Listener: Hashable {
    /// Nil for all addresses.
    var address: IPAddress?
    var port: UInt16
  }

  private static let retryInterval = TimeAmount.seconds(2)

  let endpoints: ProxyEndpoints
  let logger: Logger

  /// Returns when the task is cancelled.
  func run(_ inputs: AsyncStream<Input>, _ continuation: AsyncStream<Input>.Continuation) async {
    var ports: [UInt16: ObjectKey] = [:]
    var ranges: [CIDR]?
    var servers: [Listener: (service: ObjectKey, server: WebServer)] = [:]
    var retry: Scheduled<Void>?
    for await input in inputs {
      retry.take()?.cancel()
      if case .ports(let new) = input { ports = new }
      if case .ranges(let new) = input { ranges = new }
      var wanted: [Listener: ObjectKey] = [:]
      for address in Self.addresses(in: ranges) {
        for (port, service) in ports { wanted[Listener(address: address, port: port)] = service }
      }
      for (listener, old) in servers where wanted[listener] != old.service {
        servers[listener] = nil
        await old.server.drain(deadline: .now())
      }
      for (listener, service) in wanted where servers[listener] == nil {
        do {
          servers[listener] = (service, try await listen(on: listener, for: service))
        } catch {
          guard case .ports = input else { continue }
          logger.warning(
            "cannot serve the health check of \(service) on port \(listener.port), and will retry: \(error)")
        }
      }
      // The node can get another address in the ranges at any time.
      if servers.count < wanted.count || (ranges != nil && !ports.isEmpty) {
        retry = endpoints.link.loop.scheduleTask(in: Self.retryInterval) { _ = continuation.yield(.retry) }
      }
    }
    for entry in servers.values { await entry.server.drain(deadline: .now()) }
  }

  private static func addresses(in ranges: [CIDR]?) -> [IPAddress?] {
    guard let ranges else { return [nil] }
    let local: [IPAddress] = ((try? InterfaceAddresses().list()) ?? [])
      .filter { $0.owner != LoopbackAddresses.owner }.compactMap(\.ip)
    return local.filter { address in !address.isLinkLocal && ranges.contains { $0.contains(address) } }
  }

  /// Without an address, it listens on both families where the machine has IPv6.
  private func listen(on listener: Listener, for service: ObjectKey) async throws -> WebServer {
    let handler: @Sendable (WebRequest) async -> WebResponse = { [endpoints] _ in
      await endpoints.healthCheck(of: service)
    }
    let port = Int(listener.port)
    if let address = listener.address {
      return try await endpoints.listen(on: address.text, port: port, handler)
    }
    if let server = try? await endpoints.listen(on: "::", port: port, handler) { return server }
    return try await endpoints.listen(on: "0.0.0.0", port: port, handler)
  }
}
