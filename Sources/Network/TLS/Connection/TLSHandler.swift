package import NIOCore

/// What a handshake found; comes as a user event before the first byte.
package struct TLSEstablished: Sendable {
  /// Of ALPN; empty without one.
  package let applicationProtocol: String
  /// DER, the leaf first.
  package let peerCertificates: [[UInt8]]
}

/// TLS between the socket and the handlers after it. Small writes gather until the flush, so that they share
/// a record. The loop's own.
package final class TLSHandler: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias InboundOut = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// Hears once that the handshake is complete, and once of an error, before later handlers do.
  var observer: ((Result<TLSSession, TLSError>) -> Void)?
  private let session: TLSSession
  private let isServer: Bool
  private var isClosed = false
  /// Plaintext that is not encrypted yet, and the promise of all of it.
  private var pending: ByteBuffer?
  private var pendingPromise: EventLoopPromise<Void>?

  /// Creates the server side of a connection, with the certificates that the context has now.
  package convenience init(server context: TLSServerContext) throws(TLSError) {
    self.init(try TLSSession(context.handle(), isServer: true), isServer: true)
  }

  /// Creates the client side of a connection to `host`, a name or an IP address.
  package convenience init(client context: TLSClientContext, host: String, onlyHTTP1: Bool) throws(TLSError) {
    self.init(try TLSSession(client: context, host: host, onlyHTTP1: onlyHTTP1), isServer: false)
  }

  init(_ session: TLSSession, isServer: Bool) {
    self.session = session
    self.isServer = isServer
  }

  package func handlerAdded(context: ChannelHandlerContext) {
    if context.channel.isActive { begin(context) }
  }

  package func channelActive(context: ChannelHandlerContext) {
    begin(context)
    context.fireChannelActive()
  }

  package func channelInactive(context: ChannelHandlerContext) {
    if !session.isEstablished { fail(context, session.interruption) }
    isClosed = true
    failPending()
    context.fireChannelInactive()
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    observer = nil
    failPending()
  }

  private func begin(_ context: ChannelHandlerContext) {
    guard !isServer, !session.isEstablished, !isClosed else { return }
    do {
      try session.handshake()
    } catch {
      return fail(context, error)
    }
    if send(context) { context.flush() }
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isClosed else { return }
    let wasEstablished = session.isEstablished
    var plaintext = ByteBuffer()
    var failure: TLSError?
    do {
      try session.receive(unwrapInboundIn(data), into: &plaintext)
    } catch {
      failure = error
    }
    if send(context) { context.flush() }
    if !wasEstablished, session.isEstablished, failure == nil || plaintext.readableBytes > 0, !isClosed {
      observer?(.success(session))
      context.fireUserInboundEventTriggered(session.established)
      flush(context: context)
    }
    if plaintext.readableBytes > 0, !isClosed { context.fireChannelRead(wrapInboundOut(plaintext)) }
    if let failure { return fail(context, failure) }
    if session.isClosedByPeer, !isClosed {
      // close_notify ends the stream as a FIN does, after which the last read is still completed.
      context.fireChannelReadComplete()
      context.close(promise: nil)
    }
  }

  private func fail(_ context: ChannelHandlerContext, _ error: TLSError) {
    guard !isClosed else { return }
    isClosed = true
    _ = send(context)
    if isServer, !session.isEstablished, error.reason == "http request" {
      context.write(wrapOutboundOut(ByteBuffer(string: TLSError.responseToPlainText)), promise: nil)
    }
    observer.take()?(.failure(error))
    context.flush()
    context.fireErrorCaught(error)
    context.close(promise: nil)
  }

  private func failPending() {
    pending = nil
    pendingPromise.take()?.fail(ChannelError.ioOnClosedChannel)
  }

  package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    let buffer = unwrapOutboundIn(data)
    // A large write is not copied to join a small one.
    if buffer.readableBytes >= TLSSession.recordBytes { encrypt(context) }
    guard !isClosed else {
      promise?.fail(ChannelError.ioOnClosedChannel)
      return
    }
    pending.setOrWriteImmutableBuffer(buffer)
    pendingPromise.setOrCascade(to: promise)
    // The channel's writability only counts what has reached it.
    if pending?.readableBytes ?? 0 >= TLSSession.recordBytes { encrypt(context) }
  }

  package func flush(context: ChannelHandlerContext) {
    encrypt(context)
    context.flush()
  }

  private func encrypt(_ context: ChannelHandlerContext) {
    guard session.isEstablished, !isClosed, let plaintext = pending.take() else { return }
    do {
      try session.send(plaintext)
    } catch {
      failPending()
      return fail(context, error)
    }
    // An empty write goes down too: its promise says that all earlier ones have left.
    context.write(wrapOutboundOut(session.takeOutbound() ?? ByteBuffer()), promise: pendingPromise.take())
  }

  /// Returns whether the session had anything of its own to send.
  private func send(_ context: ChannelHandlerContext) -> Bool {
    guard let bytes = session.takeOutbound() else { return false }
    context.write(wrapOutboundOut(bytes), promise: nil)
    return true
  }

  /// Says close_notify first; doesn't wait for the peer's.
  package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    if !isClosed, session.isEstablished {
      encrypt(context)
      session.shutDown()
      if send(context) { context.flush() }
    }
    if mode == .all { isClosed = true }
    context.close(mode: mode, promise: promise)
  }
}
