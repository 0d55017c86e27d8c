package import ComponentHost
internal import Host
internal import KubeObject
package import Logging
internal import NIOCore
internal import NIOPosix

/// The sockets of a `NameServer`, on its own thread.
///
/// `@unchecked Sendable`: the state belongs to that thread.
package final class DNSServer: @unchecked Sendable {
  private let link: ComponentLink<NameServer>
  private let port: Int
  private let forwarder: QueryForwarder
  private let logger: Logger
  private var connections = ClientLimit(total: 256, perClient: 64)

  package init(_ link: ComponentLink<NameServer>, port: Int, upstreams: [UpstreamServer], logger: Logger) {
    self.link = link
    self.port = port
    self.logger = logger
    forwarder = QueryForwarder(upstreams, on: link.loop, logger: logger)
  }

  /// Runs until it is cancelled. Throws if it cannot listen.
  package func run() async throws {
    var listeners: [IPAddress: [any Channel]] = [:]
    defer { for channel in listeners.values.joined() { channel.close(promise: nil) } }
    for await case .listen(let addresses) in link.effects {
      for address in listeners.keys where !addresses.contains(address) {
        for channel in listeners.removeValue(forKey: address) ?? [] { channel.close(promise: nil) }
      }
      for address in addresses where listeners[address] == nil {
        do {
          let local = try SocketAddress(ipAddress: address.text, port: port)
          listeners[address, default: []].append(try await listenForConnections(at: local))
          listeners[address, default: []].append(try await listenForDatagrams(at: local))
        } catch {
          throw CommandFailure(
            "cannot listen on \(address.text) port \(port): \(error); choose another --bind-address or --port"
          )
        }
        logger.info("serving DNS on \(address.text) port \(port)")
      }
    }
  }

  /// `respond` is called once, and never before this returns. It gets nil for what is no query.
  func answer(
    _ query: [UInt8], from client: IPAddress, over transport: Transport,
    respond: @escaping @Sendable ([UInt8]?) -> Void
  ) {
    link.send { [forwarder] server, _ in
      switch server.resolve(query, from: client, over: transport) {
      case .ignore: respond(nil)
      case .respond(let bytes): respond(bytes)
      case .forward(let query): forwarder.forward(query, for: client, respond: respond)
      }
      return []
    }
  }

  private func listenForDatagrams(at address: SocketAddress) async throws -> any Channel {
    try await DatagramBootstrap(group: link.loop)
      .channelOption(.maxMessagesPerRead, value: 32)
      .channelInitializer { $0.pipeline.addHandler(UDPHandler(self)) }
      .bind(to: address).get()
  }

  private func listenForConnections(at address: SocketAddress) async throws -> any Channel {
    try await ServerBootstrap(group: link.loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 1024))
      .childChannelInitializer { [self] channel in
        guard let client = channel.remoteAddress.flatMap(IPAddress.init(of:)),
          connections.acquire(for: client)
        else { return channel.close() }
        channel.closeFuture.whenComplete { _ in self.connections.release(for: client) }
        return channel.pipeline.addHandler(TCPHandler(self, client: client))
      }
      .bind(to: address).get()
  }
}
