internal import NIOCore

/// Keeps what a client has sent until its endpoint is connected.
///
/// When a client closes its output, NIO reads the socket to its end even though `autoRead` is off. The kernel's
/// receive buffer bounds how much that is.
final class EarlyInput: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// The event that tells that the following handlers are in place.
  struct Release: Sendable {}

  /// Nil once it is released.
  private var reads: [NIOAny]? = []
  private var isInputClosed = false

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard reads != nil else { return context.fireChannelRead(data) }
    reads?.append(data)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed { isInputClosed = true }
    guard event is Release else { return context.fireUserInboundEventTriggered(event) }
    for data in reads.take() ?? [] { context.fireChannelRead(data) }
    context.fireChannelReadComplete()
    if isInputClosed { context.fireUserInboundEventTriggered(ChannelEvent.inputClosed) }
  }
}
