internal import NIOCore
internal import Sockets

/// Serves the HTTP/1.1 requests of one connection, one at a time.
///
/// A request that the router takes may have a body, and may be followed by another. Any other request is for
/// a page, and the connection closes after it.
final class PlainHTTPHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = Never
  typealias OutboundOut = ByteBuffer

  private enum State {
    case awaitingRequest
    case serving(HTTP1Exchange)
    case closing
  }

  static let maxHeadBytes = 8192
  static let requestTimeout = TimeAmount.seconds(10)
  static let idleTimeout = TimeAmount.minutes(5)
  private static let pageTimeout = TimeAmount.seconds(60)
  /// Reading goes on up to here while nothing is parsed, in order to notice a client that has gone.
  private static let maxUnparsedBytes = 64 << 10

  let usesTLS: Bool
  let clientCommonName: String?
  private let responder: PlainHTTPResponder?
  private let router: (any CallRouter)?
  private let slot: ConnectionSlot?
  private let parser = HTTP1Parser(.request, maxHeadBytes: PlainHTTPHandler.maxHeadBytes)
  private var state = State.awaitingRequest
  private var context: ChannelHandlerContext?
  private var unparsed = ByteBuffer()
  private var isReadHeld = false
  private var isFlushScheduled = false
  private var isShuttingDown = false
  private var timer: Scheduled<Void>?

  /// Without a responder and a router, every request is refused.
  init(
    responder: PlainHTTPResponder?, router: (any CallRouter)? = nil, slot: ConnectionSlot?,
    usesTLS: Bool = false,
    clientCommonName: String? = nil
  ) {
    self.usesTLS = usesTLS
    self.clientCommonName = clientCommonName
    self.responder = responder
    self.router = router
    self.slot = slot
  }

  /// Takes the place of the handler of `context`, which has read `input` and found that it is not HTTP/2.
  func replace(_ context: ChannelHandlerContext, input: ByteBuffer) {
    do {
      try context.pipeline.syncOperations.addHandler(self, position: .after(context.handler))
    } catch {
      return context.close(promise: nil)
    }
    context.fireChannelRead(NIOAny(input))
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  private var exchange: HTTP1Exchange? {
    if case .serving(let exchange) = state { exchange } else { nil }
  }

  // MARK: The channel

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    parser.attach(to: context)
    // Tools such as nc close their output behind the request.
    try? context.channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: true)
    close(after: Self.requestTimeout)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    timer?.cancel()
    cancelExchange()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if case .closing = state { return }
    var input = unwrapInboundIn(data)
    if unparsed.readableBytes == 0 {
      unparsed = input
    } else {
      unparsed.discardReadBytes()
      unparsed.writeBuffer(&input)
    }
    parse()
  }

  func read(context: ChannelHandlerContext) {
    isReadHeld = unparsed.readableBytes > Self.maxUnparsedBytes
    if !isReadHeld { context.read() }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { resumeLater() }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case ShutdownEvent.announce:
      isShuttingDown = true
      exchange?.keepsAlive = false
      if case .awaitingRequest = state { close(after: ShutdownEvent.gracePeriod) }
    case ShutdownEvent.closeNow: context.close(promise: nil)
    case ChannelEvent.inputClosed:
      // A page is still sent. For any other request, this is how an HTTP/1.1 client cancels.
      if case .awaitingRequest = state { closeGracefully() }
      if exchange?.handler != nil { context.close(promise: nil) }
    default: context.fireUserInboundEventTriggered(event)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  // MARK: Requests

  /// A client that does not take its responses gets no more of its requests read.
  private var takesInput: Bool {
    guard context?.channel.isWritable == true else { return false }
    return switch state {
    case .awaitingRequest: true
    case .serving(let exchange): !exchange.isRequestComplete && !exchange.isReceivingPaused
    case .closing: false
    }
  }

  private func parse() {
    do throws(HTTP1Error) {
      while takesInput, let part = try parser.next(&unparsed) {
        switch part {
        case .head(let head): try begin(head)
        case .body(let bytes): exchange?.handler?.received(ByteBuffer(bytes: bytes))
        case .end:
          exchange?.isRequestComplete = true
          exchange?.handler?.receivedEnd()
        }
      }
    } catch {
      refuse(error)
    }
    if unparsed.readableBytes == 0 { unparsed = ByteBuffer() }
    if isReadHeld, let context { read(context: context) }
  }

  private func begin(_ head: HTTP1Head) throws(HTTP1Error) {
    guard let context else { return }
    guard head.target.utf8.first == UInt8(ascii: "/"),
      head.headers.fields.allSatisfy({ $0.value.utf8.allSatisfy { $0 < 0x80 } })
    else { throw HTTP1Error(reason: "malformed request") }
    let exchange = HTTP1Exchange(head, on: context.channel, of: self)
    if isShuttingDown { exchange.keepsAlive = false }
    state = .serving(exchange)
    slot?.markBusy()
    timer?.cancel()
    let handler = router?.handler(for: exchange)
    guard self.exchange === exchange else { return }
    guard let handler else {
      exchange.keepsAlive = false
      close(after: Self.pageTimeout)
      return exchange.servePage(from: responder)
    }
    exchange.handler = handler
    if exchange.isRequestComplete {
      handler.receivedEnd()
    } else if head.isVersion11, head.headers.first("expect")?.lowercased() == "100-continue" {
      write(HTTP1Exchange.head(status: 100, []))
    }
  }

  private func refuse(_ error: HTTP1Error) {
    let hasResponded = exchange?.hasSentHead ?? false
    cancelExchange()
    if !hasResponded {
      let status = error.status == 431 || error.status == 501 ? error.status : 400
      let text = "This port speaks gRPC over HTTP/2, and HTTP/1.1. The request is neither: \(error.reason).\n"
      let fields = [
        ("Content-Type", "text/plain; charset=utf-8"), ("Content-Length", String(text.utf8.count)),
        ("Connection", "close"),
      ]
      write(HTTP1Exchange.head(status: status, fields))
      write(ByteBuffer(string: text))
    }
    closeGracefully()
  }

  private func cancelExchange() {
    let exchange = exchange
    state = .closing
    exchange?.cancel()
  }

  // MARK: What the exchange asks for

  /// What is written in one turn of the event loop goes to the socket together.
  func write(_ bytes: ByteBuffer) {
    guard let context else { return }
    context.write(wrapOutboundOut(bytes), promise: nil)
    guard !isFlushScheduled else { return }
    isFlushScheduled = true
    context.eventLoop.assumeIsolated().execute {
      self.isFlushScheduled = false
      // TLS passes the promise on with the last of the bytes, so this tells when all have left.
      self.context?.writeAndFlush(self.wrapOutboundOut(ByteBuffer())).assumeIsolated().whenSuccess { _ in
        self.exchange?.handler?.writable()
      }
    }
  }

  /// The exchange may call this from within `parse`.
  func resumeLater() {
    context?.eventLoop.assumeIsolated().execute { self.parse() }
  }

  func endExchange(keepingAlive: Bool) {
    slot?.markIdle()
    guard keepingAlive else { return closeGracefully() }
    state = .awaitingRequest
    close(after: Self.idleTimeout)
    resumeLater()
  }

  private func closeGracefully() {
    state = .closing
    unparsed = ByteBuffer()
    timer?.cancel()
    guard let context else { return }
    context.flush()
    GracefulClose.begin(on: context.channel, timeout: Self.requestTimeout)
  }

  private func close(after timeout: TimeAmount) {
    timer?.cancel()
    timer = context?.eventLoop.assumeIsolated().scheduleTask(in: timeout) {
      self.context?.close(promise: nil)
    }
  }
}
