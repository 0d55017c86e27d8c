internal import KubeObject
internal import NIOCore
internal import NIOPosix
internal import Sockets

/// Relays the datagrams to a frontend. Each client's flow has a socket of its own, on which the replies come.
///
/// `@unchecked Sendable`: the state belongs to the forwarder's loop.
final class UDPListener: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private struct Flow {
    var endpoint: Destination
    var socket: EventLoopFuture<any Channel>
    var namespace: String
    var wasUsed = true
  }

  /// A flow ends after one to two of these without a datagram.
  private static let sweepInterval = TimeAmount.seconds(30)

  private let frontend: Frontend
  private let forwarder: UserspaceForwarder
  private var flows: [SocketAddress: Flow] = [:]
  private var sweep: Scheduled<Void>?

  private init(frontend: Frontend, forwarder: UserspaceForwarder) {
    self.frontend = frontend
    self.forwarder = forwarder
  }

  static func bind(
    to local: Destination, frontend: Frontend, forwarder: UserspaceForwarder
  ) -> EventLoopFuture<any Channel> {
    bootstrap(on: forwarder.loop, UDPListener(frontend: frontend, forwarder: forwarder))
      .channelOption(.freeBind, value: 1)
      .bind(to: local.socketAddress)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let datagram = unwrapInboundIn(data)
    let client = datagram.remoteAddress
    if let flow = flows[client],
      forwarder.route(of: frontend)?.servingEndpoints.contains(flow.endpoint) != true
    {
      end(client)
    }
    guard var flow = flows[client] ?? begin(client, listener: context.channel) else { return }
    flow.wasUsed = true
    flows[client] = flow
    flow.socket.whenSuccess { Self.send(datagram.data, to: $0.remoteAddress, on: $0) }
    // Otherwise a client that goes on sending would keep a flow without a socket forever.
    flow.socket.whenFailure { [socket = flow.socket] _ in
      if self.flows[client]?.socket === socket { self.end(client) }
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard let lost = event as? LostConnections else { return }
    for (client, flow) in flows where lost.contains(flow.endpoint, through: frontend) { end(client) }
  }

  /// An error is about one datagram, and ends nothing.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}

  func channelInactive(context: ChannelHandlerContext) {
    sweep.take()?.cancel()
    for client in flows.keys { end(client) }
  }

  private func begin(_ client: SocketAddress, listener: any Channel) -> Flow? {
    // The replies to a client are the node's own packets too.
    guard let address = client.ip,
      !forwarder.mayBeTunnel(Destination(address: address, port: UInt16(clamping: client.port ?? 0))),
      case .endpoints(let endpoints) = forwarder.choose(frontend, client: address),
      let endpoint = endpoints.first, let namespace = forwarder.acquireShare(of: frontend)
    else { return nil }
    let replies = ReplyReader { [self] reply in
      flows[client]?.wasUsed = true
      Self.send(reply, to: client, on: listener)
    } onClose: { [self] socket in
      flows[client]?.socket.whenSuccess { if $0 === socket { self.end(client) } }
    }
    scheduleSweep()
    let socket = Self.bootstrap(on: forwarder.loop, replies).connect(to: endpoint.socketAddress)
    return Flow(endpoint: endpoint, socket: socket, namespace: namespace)
  }

  private func end(_ client: SocketAddress) {
    guard let flow = flows.removeValue(forKey: client) else { return }
    forwarder.releaseShare(of: frontend, for: flow.namespace)
    flow.socket.whenSuccess { $0.close(promise: nil) }
  }

  private func scheduleSweep() {
    guard sweep == nil else { return }
    sweep = forwarder.loop.scheduleTask(in: Self.sweepInterval) { [self] in
      sweep = nil
      for (client, flow) in flows {
        if flow.wasUsed { flows[client]?.wasUsed = false } else { end(client) }
      }
      if !flows.isEmpty { scheduleSweep() }
    }
  }

  /// Drops the datagram if the socket is backed up.
  private static func send(_ data: ByteBuffer, to address: SocketAddress?, on socket: any Channel) {
    if let address { DatagramSender(socket).send(data, to: address) }
  }

  private static func bootstrap(
    on loop: any EventLoop, _ handler: some ChannelHandler & Sendable
  ) -> DatagramBootstrap {
    DatagramBootstrap(group: loop)
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 65_536))
      .channelInitializer { $0.pipeline.addHandler(handler) }
  }
}

private final class ReplyReader: ChannelInboundHandler, Sendable {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let onReply: @Sendable (ByteBuffer) -> Void
  private let onClose: @Sendable (any Channel) -> Void

  init(onReply: @escaping @Sendable (ByteBuffer) -> Void, onClose: @escaping @Sendable (any Channel) -> Void)
  {
    self.onReply = onReply
    self.onClose = onClose
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) { onReply(unwrapInboundIn(data).data) }

  /// The endpoint has refused a datagram. The client's next one starts a new flow.
  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  func channelInactive(context: ChannelHandlerContext) { onClose(context.channel) }
}
