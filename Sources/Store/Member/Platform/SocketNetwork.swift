internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Sockets
internal import StoreConfiguration
internal import TLS

/// The peers' connections over TCP, with or without TLS.
struct SocketNetwork: PeerNetwork {
  /// TCP_USER_TIMEOUT (18 on Linux): a connection whose bytes nobody acknowledges for so many milliseconds is
  /// over. Without it a healed network is noticed only by the kernel's next retransmission, minutes later.
  fileprivate static let userTimeoutOption = ChannelOptions.Types.SocketOption(
    level: .tcp, name: NIOBSDSocket.Option(rawValue: 18))

  fileprivate static func userTimeout(_ time: TimeAmount) -> SocketOptionValue {
    SocketOptionValue(clamping: time.nanoseconds / 1_000_000)
  }

  private let tls: PeerTLS?
  private let rejections: RejectionLog?
  private var usesTLS = false
  private var roundTrip = TimeAmount.seconds(1)

  init(tls: PeerTLS?, logger: Logger?) {
    self.tls = tls
    rejections = logger.map { .handshakes("cannot connect to a peer", logger: $0) }
  }

  func transport(usingTLS: Bool) -> any PeerNetwork {
    var network = self
    network.usesTLS = usingTLS
    return network
  }

  func allowing(roundTrip: TimeAmount) -> any PeerNetwork {
    var network = self
    network.roundTrip = roundTrip
    return network
  }

  func dial(
    _ target: Address, on eventLoop: any EventLoop, receiver: any PeerReceiver,
    completion: @escaping (Result<any PeerConnection, any Error>) -> Void
  ) {
    // A name may have several addresses, and each attempt has a channel of its own. Only the channel that wins
    // gets handlers, so that the receiver does not hear of the others closing.
    ClientBootstrap(group: eventLoop)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(Self.userTimeoutOption, value: Self.userTimeout(roundTrip * 2))
      .channelOption(.autoRead, value: false)
      .connectTimeout(roundTrip)
      .connect(host: target.host, port: target.port)
      .assumeIsolated()
      .whenComplete { result in
        completion(Result { try attach(receiver, to: result.get(), target: target) })
      }
  }

  /// What is written before the TLS handshake is complete waits for it. A failed handshake closes the connection.
  private func attach(
    _ receiver: any PeerReceiver, to channel: any Channel, target: Address
  ) throws -> SocketConnection {
    let connection = SocketConnection(slot: nil)
    do {
      if usesTLS {
        try PeerTLS.require(tls).client.secure(channel, host: target.host)
      } else {
        connection.onTLSRequired = {
          rejections?.record("the peer requires TLS, but its URL here is http", remote: "\(target)")
        }
      }
      try channel.pipeline.syncOperations.addHandler(connection)
      try channel.syncOptions?.setOption(.autoRead, value: true)
    } catch {
      if let error = error as? TLSError { rejections?.record(error.reason, remote: "\(target)") }
      channel.close(promise: nil)
      throw error
    }
    connection.receiver = receiver
    return connection
  }

  func listen(
    _ address: Address, on eventLoop: any EventLoop,
    accept: @escaping (any PeerConnection) -> (any PeerReceiver)?
  ) -> EventLoopFuture<any PeerAcceptor> {
    if usesTLS, tls == nil { return eventLoop.makeFailedFuture(PeerTLS.missing) }
    // A listener that accepts both kinds of connection does so whichever URL it advertises.
    let server = usesTLS || tls?.server.options.acceptsPlain == true ? tls?.server : nil
    let bound = NIOLoopBound(accept, eventLoop: eventLoop)
    let limit = ConnectionLimit(maximum: DescriptorBudget.current.peerConnections)
    return ServerBootstrap(group: eventLoop)
      .limitingConnections(to: limit)
      .serverChannelOption(.backlog, value: 128)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelOption(Self.userTimeoutOption, value: Self.userTimeout(roundTrip * 2))
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let serve = {
            let connection = SocketConnection(slot: limit.slot(of: channel), server: server)
            try channel.pipeline.syncOperations.addHandler(connection)
            guard let receiver = bound.value(connection) else { throw ChannelError.connectPending }
            connection.receiver = receiver
          }
          if let server { try server.accept(channel, then: serve) } else { try serve() }
        }
      }
      .bind(host: address.host, port: address.port)
      .map { SocketAcceptor(channel: $0) }
  }
}

/// A channel and who receives from it.
private final class SocketConnection: ChannelInboundHandler, PeerConnection {
  typealias InboundIn = ByteBuffer

  var receiver: (any PeerReceiver)?
  /// Is called if the first bytes are those that a TLS listener sends to a plain client.
  var onTLSRequired: (() -> Void)?
  private let slot: ConnectionSlot?
  private let server: ServerTLS?
  private var context: ChannelHandlerContext?
  private var stallTimeout: TimeAmount?

  init(slot: ConnectionSlot?, server: ServerTLS? = nil) {
    self.server = server
    self.slot = slot
  }

  // MARK: PeerConnection

  var isActive: Bool { context?.channel.isActive == true }
  var remote: String { context?.remoteAddress?.description ?? "?" }

  func write(_ bytes: ByteBuffer, taken: (() -> Void)?) {
    guard let context else {
      taken?()
      return
    }
    guard let taken else { return context.writeAndFlush(NIOAny(bytes), promise: nil) }
    let promise = context.eventLoop.makePromise(of: Void.self)
    promise.futureResult.assumeIsolatedUnsafeUnchecked().whenComplete { _ in taken() }
    context.writeAndFlush(NIOAny(bytes), promise: promise)
  }

  func close() {
    context?.channel.close(promise: nil)
  }

  func setStallTimeout(_ timeout: TimeAmount) {
    guard exchange(&stallTimeout, with: timeout) != timeout else { return }
    try? context?.channel.syncOptions?.setOption(
      SocketNetwork.userTimeoutOption, value: SocketNetwork.userTimeout(timeout))
  }

  func markEstablished() {
    slot?.markBusy()
    if let address = context?.remoteAddress?.ipAddress { server?.reserveHandshakes(for: address) }
    // NIO's default shrinks with every few heartbeats, and then takes many reads for one append.
    let buffers = FixedSizeRecvByteBufferAllocator(capacity: 256 << 10)
    try? context?.channel.syncOptions?.setOption(.recvAllocator, value: buffers)
  }

  // MARK: ChannelInboundHandler

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = unwrapInboundIn(data)
    if let report = onTLSRequired.take(), TLSError.isResponseToPlainText(bytes.readableBytesView) { report() }
    receiver?.received(bytes)
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    receiver?.receivedAll()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    let receiver = receiver
    self.receiver = nil
    receiver?.closed()
  }
}

private final class SocketAcceptor: PeerAcceptor {
  private let channel: any Channel

  init(channel: any Channel) {
    self.channel = channel
  }

  func close() {
    channel.close(promise: nil)
  }
}
