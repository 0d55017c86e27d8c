internal import HTTP2
internal import NIOCore
internal import Sockets

/// A client's connection in HTTP/1.1.
///
/// `@unchecked Sendable`: the state belongs to `loop`; only the reference crosses threads.
final class HTTP1ClientHandler: ChannelInboundHandler, ClientConnection, WebWriter, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  let loop: any EventLoop
  private let deadlines: Deadlines
  let isHTTP2 = false
  /// Hears that another request may come.
  private let onIdle: @Sendable (HTTP1ClientHandler) -> Void
  /// Set if the peer is a proxy that takes requests in absolute form (RFC 9112 §3.2.2).
  private let forwardProxy: Proxy?
  private var idleTimer: Scheduled<Void>?
  private var context: ChannelHandlerContext?
  private let parser = HTTP1Parser(.response, maxHeadBytes: 1 << 20)
  private var isTunnel = false
  private var endsWithConnection = false
  private var current: ClientExchange?
  private var keepsAlive = true
  private var isClosed = false
  private var isHeld = false
  private var waiters: [CheckedContinuation<Void, any Error>] = []

  init(loop: any EventLoop, forwardProxy: Proxy?, onIdle: @escaping @Sendable (HTTP1ClientHandler) -> Void) {
    self.loop = loop
    deadlines = Deadlines(loop)
    self.forwardProxy = forwardProxy
    self.onIdle = onIdle
  }

  private var isUsable: Bool { !isClosed && current == nil && keepsAlive && context != nil }

  func reserve() -> Reservation {
    idleTimer.take()?.cancel()
    return isUsable ? .reserved : .closed
  }

  func close(ifIdleFor time: TimeAmount) {
    idleTimer = loop.scheduleTask(in: time) { self.close() }
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    parser.attach(to: context)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    idleTimer.take()?.cancel()
    self.context = nil
  }

  func close() {
    isClosed = true
    guard isTunnel, let context else {
      context?.close(promise: nil)
      return
    }
    endExchange()
    GracefulClose.begin(on: context.channel)
  }

  func start(_ exchange: ClientExchange) {
    guard isUsable, let context else { return exchange.fail(WebError.disconnected, isUnprocessed: true) }
    guard !exchange.isOver else { return onIdle(self) }
    current = exchange
    exchange.onCancel = { [weak self] in self?.close() }
    exchange.startTimer(in: deadlines)
    let request = exchange.request
    parser.expectResponse(to: request.method)
    var buffer = context.channel.allocator.buffer(capacity: 512 + request.body.count)
    let origin = forwardProxy == nil ? "" : "http://" + request.authority
    buffer.writeString("\(request.method) \(origin)\(request.path) HTTP/1.1\r\n")
    if let login = forwardProxy?.authorization {
      HTTP1Text.write("proxy-authorization", login, into: &buffer)
    }
    if request.headers["host"] == nil { HTTP1Text.write("host", request.authority, into: &buffer) }
    for (name, value) in request.headers.fields where name != "content-length" {
      HTTP1Text.write(name, value, into: &buffer)
    }
    if !request.body.isEmpty || request.method == "POST" || request.method == "PUT"
      || request.method == "PATCH"
    {
      buffer.writeString("Content-Length: \(request.body.count)\r\n")
    }
    buffer.writeStaticString("\r\n")
    buffer.writeBytes(request.body)
    context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var input = unwrapInboundIn(data)
    do throws(HTTP1Error) {
      while !isClosed, !isTunnel, let exchange = current, let part = try parser.next(&input) {
        switch part {
        case .head(let head): try begin(head, exchange)
        case .body(let bytes): exchange.body?.feed(bytes)
        case .end: end(exchange, isLastInput: input.readableBytes == 0)
        }
      }
    } catch {
      current.take()?.fail(WebError.malformed(error.reason))
      return close()
    }
    guard !isClosed, let rest = input.readBytes(length: input.readableBytes), !rest.isEmpty else { return }
    // Outside a tunnel, these bytes belong to no request.
    if isTunnel { current?.body?.feed(rest) } else { close() }
  }

  private func begin(_ head: HTTP1Head, _ exchange: ClientExchange) throws(HTTP1Error) {
    guard head.status != 101 || exchange.request.isUpgrade else {
      throw HTTP1Error(reason: "the server switched protocols without being asked")
    }
    isTunnel = head.status == 101
    keepsAlive = head.keepsAlive && !isTunnel
    endsWithConnection = isTunnel || head.framing == .untilClose
    exchange.body?.onDemand = { [weak self] wanted in self?.hold(!wanted) }
    var tunnel: WebTunnel?
    if isTunnel, let content = exchange.body {
      tunnel = WebTunnel(reader: content, writer: self) { self.loop.run { self.close() } }
    }
    exchange.receive(
      status: head.status, WebHeaders(lowercased: head.headers.fields), contentLength: head.framing.length,
      tunnel: tunnel)
  }

  private func end(_ exchange: ClientExchange, isLastInput: Bool) {
    current = nil
    endsWithConnection = false
    hold(false)
    exchange.finish()
    if keepsAlive, isLastInput { onIdle(self) } else { close() }
  }

  /// With automatic reading off, the socket's buffers fill and hold the server.
  private func hold(_ isHeld: Bool) {
    guard self.isHeld != isHeld, !isClosed, let context else { return }
    self.isHeld = isHeld
    _ = context.channel.setOption(.autoRead, value: !isHeld)
  }

  func channelInactive(context: ChannelHandlerContext) {
    isClosed = true
    endExchange()
    context.fireChannelInactive()
  }

  private func endExchange() {
    let exchange = current.take()
    if endsWithConnection { exchange?.finish() } else { exchange?.fail(WebError.disconnected) }
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume(throwing: WebError.disconnected) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    current?.fail(WebError.wrapping(error))
    context.close(promise: nil)
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    guard context.channel.isWritable else { return }
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume() }
  }

  // MARK: A tunnel's

  func write(_ bytes: [UInt8]) async throws {
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        loop.run { self.write(bytes, continuation) }
        // Whoever cancelled the task before there was a waiter found none.
        if Task.isCancelled { leave() }
      }
    } onCancel: {
      leave()
    }
  }

  private func leave() {
    loop.execute {
      let waiting = self.waiters
      self.waiters = []
      for waiter in waiting { waiter.resume(throwing: CancellationError()) }
    }
  }

  private func write(_ bytes: [UInt8], _ continuation: CheckedContinuation<Void, any Error>) {
    guard !isClosed, let context else { return continuation.resume(throwing: WebError.disconnected) }
    context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
    if context.channel.isWritable { continuation.resume() } else { waiters.append(continuation) }
  }
}
