internal import NIOCore

/// The inbound user event of a connection that a balancer has made for this client.
struct ProxiedClient: Sendable {
  var address: SocketAddress
}

/// Comes first in a pipeline, until it has removed a `ProxyHeader` or seen that there is none.
///
/// A header that is not authentic is skipped, so a balancer with an outdated key still serves its clients.
final class ProxyHeaderReader: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private var unread = ByteBuffer()
  private let key: () -> ProxyHeader.Key

  init(key: @escaping () -> ProxyHeader.Key) { self.key = key }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    unread.writeImmutableBuffer(unwrapInboundIn(data))
    switch ProxyHeader.read(Array(buffer: unread), from: context.remoteAddress, key: key) {
    case .incomplete: return
    case .tooLong: return context.close(promise: nil)
    case .absent: break
    case .header(let length, let client):
      unread.moveReaderIndex(forwardBy: length)
      if let client { context.fireUserInboundEventTriggered(ProxiedClient(address: client)) }
    }
    if unread.readableBytes > 0 { context.fireChannelRead(NIOAny(unread)) }
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }
}
