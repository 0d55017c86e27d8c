import NIOCore
import NIOPosix

/// A client's connection to the `PingExchange`, for one subscription.
///
/// `@unchecked Sendable`: the state belongs to the thread of the pings, on which the callbacks run.
final class PingExchangeConnection: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer

  private let onConfirmed: () -> Void
  /// Nil once it has been called, or the client has closed the connection.
  private var onEnd: ((PingAlert) -> Void)?
  private var channel: (any Channel)?
  /// Nil until the confirmation.
  private var alert: ByteBuffer?

  /// No callback runs before this returns. `onEnd` also runs if there is no exchange, or it refuses the subscription.
  init(
    to path: String, request: ByteBuffer, onConfirmed: @escaping () -> Void,
    onEnd: @escaping (PingAlert) -> Void
  ) {
    (self.onConfirmed, self.onEnd) = (onConfirmed, onEnd)
    PingSocket.loop.execute {
      ClientBootstrap(group: PingSocket.loop).channelInitializer { $0.pipeline.addHandler(self) }
        .connect(unixDomainSocketPath: path)
        .whenComplete { result in
          guard case .success(let channel) = result else { return self.end() }
          guard self.onEnd != nil else { return channel.close(promise: nil) }
          self.channel = channel
          channel.writeAndFlush(request, promise: nil)
        }
    }
  }

  /// On the thread of the pings. No callback runs afterwards.
  func close() {
    onEnd = nil
    channel.take()?.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    guard onEnd != nil else { return }
    if alert == nil, bytes.readInteger(as: UInt8.self) != nil {
      alert = ByteBuffer()
      onConfirmed()
    }
    alert?.writeImmutableBuffer(bytes)
    if alert?.readableBytes ?? 0 > PingSubscription.maxBytes { context.close(promise: nil) }
  }

  func channelInactive(context: ChannelHandlerContext) { end() }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func end() {
    channel = nil
    onEnd.take()?(PingAlert(decoding: alert ?? ByteBuffer()))
  }
}
