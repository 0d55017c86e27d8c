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

  /// `receive` runs on `loop`, with each ping, its sender and the socket.
  static func bind(
    to address: SocketAddress, receive: @escaping @Sendable (Ping, SocketAddress, DatagramSender) -> Void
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
  private let receive: (Ping, SocketAddress, DatagramSender) -> Void

  init(_ socket: DatagramSender, receive: @escaping (Ping, SocketAddress, DatagramSender) -> Void) {
    self.socket = socket
    self.receive = receive
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    if let ping = Ping(decoding: envelope.data) { receive(ping, envelope.remoteAddress, socket) }
  }
}
