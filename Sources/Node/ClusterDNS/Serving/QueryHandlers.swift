internal import KubeObject
internal import NIOCore
internal import Sockets

/// Answers the datagrams of one listening socket.
final class UDPHandler: ChannelInboundHandler, Sendable {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let server: DNSServer
  private let socket: DatagramSender

  init(_ server: DNSServer, socket: DatagramSender) {
    self.server = server
    self.socket = socket
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let (envelope, socket) = (unwrapInboundIn(data), socket)
    let sender = envelope.remoteAddress
    guard let client = IPAddress(of: sender) else { return }
    server.answer(Array(envelope.data.readableBytesView), from: client, over: .udp) { response in
      // A client asks again, so nothing queues up behind a full socket.
      if let response { socket.send(ByteBuffer(bytes: response), to: sender) }
    }
  }

  /// An error concerns one datagram.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}

/// Answers the queries of one connection. They may overlap, and their responses are not ordered (RFC 7766).
///
/// It reads only while few responses are outstanding, so a client that does not read takes little memory.
/// `@unchecked Sendable`: the state belongs to the channel's loop.
final class TCPHandler: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer

  private static let maximumOutstanding = 4
  /// The time until the next complete query.
  private static let idleTimeout = TimeAmount.seconds(10)

  private let server: DNSServer
  private let client: IPAddress
  private var received = ByteBuffer()
  private var outstanding = 0
  private var isInputClosed = false
  private var timer: Scheduled<Void>?

  init(_ server: DNSServer, client: IPAddress) {
    self.server = server
    self.client = client
  }

  func channelActive(context: ChannelHandlerContext) {
    restartTimer(context.channel)
    context.read()
  }

  func channelInactive(context: ChannelHandlerContext) { timer.take()?.cancel() }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    received.writeImmutableBuffer(unwrapInboundIn(data))
  }

  func channelReadComplete(context: ChannelHandlerContext) { proceed(context.channel) }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard event as? ChannelEvent == .inputClosed else { return }
    isInputClosed = true
    proceed(context.channel)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func proceed(_ channel: any Channel) {
    guard channel.isActive else { return }
    while outstanding < Self.maximumOutstanding, let query = received.readFramedMessage() {
      outstanding += 1
      restartTimer(channel)
      server.answer(query, from: client, over: .tcp) { [self] response in
        guard let response else { return channel.close(promise: nil) }
        channel.writeAndFlush(ByteBuffer(framing: response)).whenComplete { [self] _ in
          outstanding -= 1
          proceed(channel)
        }
      }
    }
    received.discardReadBytes()
    if isInputClosed {
      if outstanding == 0 { channel.close(promise: nil) }
    } else if outstanding < Self.maximumOutstanding {
      channel.read()
    }
  }

  private func restartTimer(_ channel: any Channel) {
    timer?.cancel()
    timer = channel.eventLoop.scheduleTask(in: Self.idleTimeout) { channel.close(promise: nil) }
  }
}

extension IPAddress {
  init?(of socket: SocketAddress) {
    guard let address = socket.ipAddress.flatMap({ IPAddress($0) }) else { return nil }
    self = address.unmapped
  }
}
