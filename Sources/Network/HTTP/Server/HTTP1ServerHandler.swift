internal import HTTP2
internal import NIOCore
internal import Sockets

/// A client's connection in HTTP/1.1: one request after another. All of it runs on the channel's loop.
final class HTTP1ServerHandler: ChannelDuplexHandler, ExchangeSink {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private enum Phase {
    case head
    case body
    /// The request is complete, and its response is not.
    case responding
    case tunnel
    case closing
  }

  /// How much of a body that nobody reads is discarded to keep the connection.
  private static let maxDiscardedBytes = 256 << 10
  /// Above this many bytes of pipelined requests, reading pauses.
  private static let maxPipelinedBytes = 64 << 10
  /// How long a connection that drains stays open without a request. HTTP/1.1 cannot announce that close, so a request
  /// that crosses it fails (RFC 9112, section 9.5). This is well above the pause of a busy client, and short enough
  /// not to hold up a stop.
  private static let drainTimeout = TimeAmount.milliseconds(700)

  private let info: ServerConnectionInfo
  private let parser: HTTP1Parser
  private var context: ChannelHandlerContext?
  private var phase = Phase.head
  private var unread = ByteBuffer()
  private var current: ServerExchange?
  private var isVersion11 = true
  private var keepsAlive = true
  /// The client waits for 100 (Continue) before it sends the body.
  private var owesContinue = false
  private var isChunking = false
  private var hasSentHead = false
  private var isDraining = false
  private var isHeld = false
  private var isReadHeld = false
  private var isProcessing = false
  private var isFlushScheduled = false
  /// What Content-Length has announced and the client has not sent yet.
  private var bodyBytesLeft = 0
  private var discardedBytes = 0
  /// Whether a response has ended and no byte of the next request has arrived.
  private var isIdle = false
  /// When the last response ended, or the first byte of the next request arrived.
  private var waitingSince = NIODeadline.distantFuture
  private var timer: Scheduled<Void>?

  init(_ info: ServerConnectionInfo) {
    self.info = info
    parser = HTTP1Parser(.request, maxHeadBytes: info.limits.maxHeaderBytes)
  }

  // MARK: The channel

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    parser.attach(to: context)
    waitingSince = context.eventLoop.now
    scheduleCheck()
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
    self.context = nil
  }

  func channelInactive(context: ChannelHandlerContext) {
    let wasTunnel = phase == .tunnel
    phase = .closing
    timer?.cancel()
    let exchange = current.take()
    if wasTunnel { exchange?.endTunnel() } else { exchange?.cancel(.disconnected) }
    context.fireChannelInactive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard phase != .closing else { return }
    if isIdle, phase == .head {
      isIdle = false
      waitingSince = context.eventLoop.now
    }
    var bytes = unwrapInboundIn(data)
    if unread.readableBytes == 0 {
      unread = bytes
    } else {
      unread.discardReadBytes()
      unread.writeBuffer(&bytes)
    }
    process()
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    flush()
    context.fireChannelReadComplete()
  }

  func read(context: ChannelHandlerContext) {
    if isHeld { isReadHeld = true } else { context.read() }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable {
      if let current {
        current.resume()
      } else {
        hold(false)
        process()
      }
      flushSoon()
    }
    context.fireChannelWritabilityChanged()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case WebDrain.announce, WebDrain.release:
      isDraining = true
      closeWhenQuiet()
    case WebDrain.closeNow: context.close(promise: nil)
    default: break
    }
    context.fireUserInboundEventTriggered(event)
  }

  /// The client may be sending its next request right now. That request is still served, and its response
  /// announces the close.
  private func closeWhenQuiet() {
    guard current == nil, isDraining, let context else { return }
    let since = waitingSince
    _ = context.eventLoop.assumeIsolated().scheduleTask(in: Self.drainTimeout) {
      if self.current == nil, self.waitingSince == since { self.close() }
    }
  }

  private func hold(_ isHeld: Bool) {
    self.isHeld = isHeld
    guard !isHeld, isReadHeld else { return }
    isReadHeld = false
    context?.read()
  }

  private func scheduleCheck() {
    timer = context?.eventLoop.assumeIsolated().scheduleTask(in: info.checkInterval) { self.check() }
  }

  private func check() {
    guard let context else { return }
    scheduleCheck()
    updateAccount()
    guard current == nil else { return }
    if context.channel.unsentBytes == 0 { info.slot?.markIdle() }
    let timeout = isIdle && phase == .head ? info.limits.idleTimeout : info.limits.headerTimeout
    if context.eventLoop.now - waitingSince > timeout { close() }
  }

  private func updateAccount() {
    guard let context else { return }
    let inbound = unread.readableBytes + parser.bufferedBytes + (current?.requestBytes ?? 0)
    info.account.update(inbound + info.unsentBytes(of: context.channel))
  }

  /// Closes the connection once the client has received what was written.
  private func close() {
    guard phase != .closing, let context else { return }
    phase = .closing
    unread = ByteBuffer()
    GracefulClose.begin(on: context.channel, timeout: info.limits.idleTimeout)
  }

  // MARK: Receiving

  /// A response may end within this call and let the next request in, so it must not be entered twice.
  private func process() {
    guard !isProcessing else { return }
    isProcessing = true
    defer { isProcessing = false }
    do throws(HTTP1Error) {
      while try step() {}
    } catch {
      refuse(error)
    }
    // A reference to the channel's receive buffer would keep the channel from reusing it.
    if unread.readableBytes == 0 { unread = ByteBuffer() }
  }

  /// Returns whether there may be more to do.
  private func step() throws(HTTP1Error) -> Bool {
    switch phase {
    case .head where context?.channel.isWritable == true, .body:
      var input = ByteBuffer()
      swap(&input, &unread)
      let part = try parser.next(&input)
      unread = input
      switch part {
      case .head(let head): try begin(head)
      case .body(let bytes): receive(bytes)
      case .end: endRequest()
      case nil: return false
      }
      return true
    case .head, .responding:
      // Pipelined requests wait until the client has taken the earlier responses.
      hold(unread.readableBytes > Self.maxPipelinedBytes)
      return false
    case .tunnel:
      current?.body.feed(unread.readBytes(length: unread.readableBytes) ?? [])
      return false
    case .closing:
      return false
    }
  }

  private func begin(_ head: HTTP1Head) throws(HTTP1Error) {
    guard let context else { return }
    let headers = WebHeaders(lowercased: head.headers.fields)
    let hosts = headers.all("host")
    guard hosts.count == 1 || (hosts.isEmpty && !head.isVersion11) else {
      throw HTTP1Error(reason: hosts.isEmpty ? "missing required Host header" : "too many Host headers")
    }
    let (path, query, authority) = try WebTarget.split(head.target, method: head.method)
    let hasBody = head.framing != .none
    isVersion11 = head.isVersion11
    // Parsers disagree about whether CONNECT has a body, so no request may follow one that announces it.
    keepsAlive = head.keepsAlive && !(hasBody && head.method == "CONNECT")
    owesContinue = isVersion11 && hasBody && headers.has("expect", token: "100-continue")
    bodyBytesLeft = head.framing.length ?? 0
    discardedBytes = 0
    let content = hasBody ? WebBody(loop: context.eventLoop, contentLength: head.framing.length) : WebBody()
    if hasBody { content.onDemand = { [weak self] wanted in self?.demand(wanted) } }
    let request = WebRequest(
      method: head.method, path: path, query: query, headers: headers, version: .http1, secure: info.secure,
      clientCertificates: info.clientCertificates, remoteAddress: info.remoteAddress, body: content,
      authority: authority ?? hosts.first ?? "")
    let exchange = ServerExchange(
      request, body: head.mayUpgrade && !hasBody ? WebBody(loop: context.eventLoop) : content,
      loop: context.eventLoop, sink: self, stream: nil, info: info)
    current = exchange
    hasSentHead = false
    isIdle = false
    // Without a body, the parser has the end of the request ready, and nothing behind it.
    if !hasBody { _ = try parser.next(&unread) }
    phase = hasBody ? .body : .responding
    info.slot?.markBusy()
    exchange.start(request, on: info.executor, info.handler)
  }

  private func receive(_ bytes: [UInt8]) {
    bodyBytesLeft -= bytes.count
    if let current { return current.body.feed(bytes) }
    discardedBytes += bytes.count
    if discardedBytes > Self.maxDiscardedBytes { close() }
  }

  private func endRequest() {
    owesContinue = false
    current?.body.finish()
    phase = current == nil ? .head : .responding
  }

  private func demand(_ wanted: Bool) {
    if wanted, owesContinue, !hasSentHead, let context {
      owesContinue = false
      context.writeAndFlush(
        wrapOutboundOut(ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n")), promise: nil)
    }
    hold(!wanted)
  }

  private func refuse(_ error: HTTP1Error) {
    current.take()?.cancel(.malformed(error.reason))
    info.slot?.markIdle()
    guard phase == .head || !hasSentHead, let context else { return close() }
    var buffer = ByteBuffer()
    let text = "\(error.status) \(HTTP1Text.reason(error.status)): \(error.reason)"
    HTTP1Text.writeHead(
      status: error.status,
      ["content-type": "text/plain; charset=utf-8", "content-length": String(text.utf8.count)],
      .length(text.utf8.count), isVersion11: true, closes: true, into: &buffer)
    buffer.writeString(text)
    context.write(wrapOutboundOut(buffer), promise: nil)
    close()
  }

  // MARK: Sending

  func isFull(_ exchange: ServerExchange) -> Bool {
    !(context?.channel.isWritable ?? true)
  }

  /// A request is only read once the earlier responses are almost sent.
  var queuedBytes: Int { 0 }

  func sendHead(_ exchange: ServerExchange, status: Int, _ headers: WebHeaders, _ framing: ResponseFraming) {
    guard exchange === current, let context else { return }
    hasSentHead = true
    // Without 100 (Continue), the client may or may not send its body, so the next request cannot be found.
    if isDraining || owesContinue || bodyBytesLeft > Self.maxDiscardedBytes { keepsAlive = false }
    isChunking = false
    if framing == .stream, headers["content-length"] == nil {
      isChunking = isVersion11
      if !isVersion11 { keepsAlive = false }
    }
    var buffer = context.channel.allocator.buffer(capacity: 512)
    HTTP1Text.writeHead(
      status: status, headers, framing, isVersion11: isVersion11, closes: !keepsAlive && framing != .tunnel,
      into: &buffer)
    context.write(wrapOutboundOut(buffer), promise: nil)
    flushSoon()
    if framing == .tunnel, phase != .closing {
      phase = .tunnel
      keepsAlive = false
      exchange.body.onDemand = { [weak self] wanted in self?.hold(!wanted) }
      hold(false)
      process()
    }
  }

  func sendBody(_ exchange: ServerExchange, _ bytes: ByteBuffer, last: Bool) {
    guard exchange === current, let context else { return }
    context.write(wrapOutboundOut(isChunking ? HTTP1Text.chunk(bytes) : bytes), promise: nil)
    if last { flushSoon() } else { flush() }
  }

  /// Head and body go in one write.
  private func flushSoon() {
    guard !isFlushScheduled, let context else { return }
    isFlushScheduled = true
    context.eventLoop.assumeIsolated().execute {
      self.isFlushScheduled = false
      self.flush()
    }
  }

  private func flush() {
    context?.flush()
    updateAccount()
  }

  func end(_ exchange: ServerExchange) {
    guard exchange === current, let context else { return }
    if isChunking {
      isChunking = false
      context.write(wrapOutboundOut(ByteBuffer(staticString: "0\r\n\r\n")), promise: nil)
      flushSoon()
    }
    current = nil
    isIdle = true
    waitingSince = context.eventLoop.now
    // A trusted connection stays busy until a check finds its response sent.
    if !info.account.isTrusted { info.slot?.markIdle() }
    guard keepsAlive else { return close() }
    if phase == .responding { phase = .head }
    hold(false)
    process()
    closeWhenQuiet()
  }

  /// The client receives what was sent, and sees from the missing last chunk that the response broke off.
  func abort(_ exchange: ServerExchange) {
    guard exchange === current else { return }
    current = nil
    close()
  }
}
