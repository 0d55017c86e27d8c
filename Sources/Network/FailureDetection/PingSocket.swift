import CScheduling
import NIOCore
import NIOPosix
import Sockets

/// The UDP sockets of pings. They have a thread of their own, so that a process that is busy is not taken for dead.
enum PingSocket {
  static let loop: any EventLoop = {
    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    loop.execute { _ = tern_run_soon() }
    return loop
  }()

  /// The time for the core's decisions.
  static var uptime: Duration { .nanoseconds(NIODeadline.now().uptimeNanoseconds) }

  /// A client's socket. The sender is not checked, because a server with several addresses may respond from another.
  static func open(
    _ family: NIOBSDSocket.ProtocolFamily, receive: @escaping @Sendable (ByteBuffer) -> Void
  ) -> EventLoopFuture<DatagramSender>? {
    let any = try? SocketAddress(ipAddress: family == .inet6 ? "::" : "0.0.0.0", port: 0)
    return any.map { bind(to: $0) { datagram, _, _ in receive(datagram) } }
  }

  /// `receive` runs on `loop`, with each datagram, its sender and the socket.
  static func bind(
    to address: SocketAddress,
    receive: @escaping @Sendable (ByteBuffer, SocketAddress, DatagramSender) -> Void
  ) -> EventLoopFuture<DatagramSender> {
    DatagramBootstrap(group: loop)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(
            PingHandler(DatagramSender(channel), receive: receive))
        }
      }
      .bind(to: address).map(DatagramSender.init)
  }
}

private final class PingHandler: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let socket: DatagramSender
  private let receive: (ByteBuffer, SocketAddress, DatagramSender) -> Void

  init(_ socket: DatagramSender, receive: @escaping (ByteBuffer, SocketAddress, DatagramSender) -> Void) {
    self.socket = socket
    self.receive = receive
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    receive(envelope.data, envelope.remoteAddress, socket)
  }
}
