import CScheduling
import NIOCore
import NIOPosix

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
    to address: SocketAddress, receive: @escaping @Sendable (Ping, SocketAddress, any Channel) -> Void
  ) -> EventLoopFuture<any Channel> {
    DatagramBootstrap(group: loop)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(PingHandler(receive: receive))
        }
      }
      .bind(to: address)
  }
}

private final class PingHandler: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let receive: (Ping, SocketAddress, any Channel) -> Void

  init(receive: @escaping (Ping, SocketAddress, any Channel) -> Void) { self.receive = receive }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    if let ping = Ping(decoding: envelope.data) { receive(ping, envelope.remoteAddress, context.channel) }
  }
}
