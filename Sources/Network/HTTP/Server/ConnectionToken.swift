package import NIOCore

/// A name of a TLS connection that the server and each relay know, and that nobody off the path can guess: the last
/// eight random bytes of the ClientHello (RFC 8446, section 4.1.2).
package enum ConnectionToken {
  /// The headers of the record and of the message, the version, and 32 random bytes.
  fileprivate static let prefixLength = 5 + 4 + 2 + 32
  private static let handshakeRecord: UInt8 = 22

  /// Takes the first bytes that a client has sent. Returns nil if they are too few, or not TLS.
  package static func read(from bytes: ByteBuffer) -> UInt64? {
    guard bytes.readableBytesView.first == handshakeRecord else { return nil }
    return bytes.getInteger(at: bytes.readerIndex + prefixLength - 8)
  }
}

/// Precedes TLS in a pipeline until it has seen the connection's token.
final class ConnectionTokenReader: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private var prefix = ByteBuffer()
  private let found: (UInt64) -> Void

  init(found: @escaping (UInt64) -> Void) { self.found = found }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    prefix.writeBytes(unwrapInboundIn(data).readableBytesView.prefix(ConnectionToken.prefixLength))
    if let token = ConnectionToken.read(from: prefix) { found(token) }
    context.fireChannelRead(data)
    guard prefix.readableBytes >= ConnectionToken.prefixLength else { return }
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }
}
