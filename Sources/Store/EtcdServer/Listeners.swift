import HTTP2
import Logging
import Member
import NIOCore
import Sockets
import Synchronization

/// An address that could not be listened on.
package struct ListenError: Error, CustomStringConvertible {
  package let description: String

  package init(_ error: any Error, role: String, address: String) {
    description = "cannot listen on \(role) \(address): \(BindError(error, address: address))"
  }
}

/// The client and metrics sockets of a server. Those of one kind share their limit on connections.
struct Listeners: Sendable {
  private(set) var clients: [GRPCServer] = []
  private var metrics: [PlainHTTPServer] = []

  /// Binds all addresses, or none.
  init(
    _ configuration: EtcdServerConfiguration, router: any CallRouter, rotation: any ServerRotation,
    pages: @escaping PlainHTTPResponder,
    group: any EventLoopGroup, logger: Logger
  ) async throws(ListenError) {
    let budget = configuration.descriptors
    var current = (role: "", address: "")
    // A member must not report that it is healthy while its client address still refuses connections.
    let allBound = group.next().makePromise(of: Void.self)
    let isStarting = Atomic(true)
    defer {
      isStarting.store(false, ordering: .releasing)
      allBound.succeed()
    }
    let heldPages: PlainHTTPResponder = { request, respond in
      guard isStarting.load(ordering: .acquiring) else { return pages(request, respond) }
      allBound.futureResult.whenSuccess { pages(request, respond) }
    }
    do {
      var limit = Self.limit(budget.metricsConnections, port: "metrics", logger)
      for address in configuration.metrics {
        current = ("metrics", "\(address)")
        let bound = PlainHTTPServer.bind(
          host: address.host, port: address.port, group: group, limit: limit, tls: address.tls,
          responder: heldPages)
        metrics.append(try await bound.get())
      }
      limit = Self.limit(budget.clientConnections, port: "client", logger)
      for address in configuration.clients {
        current = ("client", "\(address)")
        let bound = GRPCServer.bind(
          host: address.host, port: address.port, group: group, router: router,
          limits: configuration.transport,
          connections: limit, plainHTTP: pages, rotation: rotation, tls: address.tls)
        clients.append(try await bound.get())
      }
    } catch {
      await shutDown(within: .zero)
      throw ListenError(error, role: current.role, address: current.address)
    }
  }

  /// The metrics listeners go last.
  func shutDown(within grace: TimeAmount) async {
    for closed in clients.map({ $0.shutdown(within: grace) }) { try? await closed.get() }
    for closed in metrics.map({ $0.shutdown(within: grace) }) { try? await closed.get() }
  }

  private static func limit(_ maximum: Int, port: String, _ logger: Logger) -> ConnectionLimit {
    ConnectionLimit(maximum: maximum) {
      logger.warning(
        """
        too many connections to the \(port) address; closing idle ones, or new ones if none is idle. Look for \
        a client that leaks connections, or raise the hard limit on open files (LimitNOFILE, ulimit -Hn)
        """,
        metadata: ["event": "connection-limit-reached", "limit": "\(maximum)"])
    }
  }
}
