internal import HTTP2
internal import NIOCore
internal import Sockets

/// A client's connection in HTTP/2. All of it runs on the channel's loop.
final class HTTP2ServerHandler: ChannelDuplexHandler, ExchangeSink {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// An estimate of the memory that an open stream takes beside its bytes.
  private static let streamOverhead = 1024

  private let info: ServerConnectionInfo
  private let outboundMark: Int
  private var session: HTTP2Session
  private var context: ChannelHandlerContext?
  private var partialFrame = PartialFrame()
  private var isReading = false
  private var isFlushing = false
  private var isFlushScheduled = false
  private var isClosing = false
  private var isReadHeld = false
  /// Reading waits until the handlers have worked off the requests of an untrusted client.
  private var hasTooManyRequestBytes = false
  private var lastHeard = NIODeadline.now()
  /// When the connection last had a stream.
  private var lastBusy = NIODeadline.now()
  /// How long the connection may go without a stream: at first until its preface, then until a request.
  private var timeout: TimeAmount
  private var hasSettings = false
  /// The streams that outlive their exchange, by ID, as the last check found them.
  private var leftovers: [UInt32: (queuedBytes: Int, since: NIODeadline)] = [:]
  private var timer: Scheduled<Void>?

  init(_ info: ServerConnectionInfo) {
    self.info = info
    timeout = info.limits.handshakeTimeout
    var limits = HTTP2Session.Limits()
    limits.maxHeaderListBytes = info.limits.maxHeaderBytes
    limits.maxConcurrentStreams = info.limits.maxConcurrentStreams
    outboundMark = limits.streamOutboundBytes / 2
    session = HTTP2Session(isServer: true, limits: limits, now: .now())
  }

  // MARK: The channel

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    scheduleCheck()
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
    self.context = nil
  }

  func channelInactive(context: ChannelHandlerContext) {
    end()
    timer?.cancel()
    context.fireChannelInactive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    lastHeard = .now()
    guard !isClosing else { return }
    var read = unwrapInboundIn(data)
    isReading = true
    while !isClosing, var input = partialFrame.nextInput(from: &read) {
      receive(&input)
      if !isClosing { partialFrame.keep(input) }
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    isReading = false
    flush()
    context.fireChannelReadComplete()
  }

  /// While the client doesn't take its answers, nothing more is read from it.
  func read(context: ChannelHandlerContext) {
    if session.socketTakesMore, !hasTooManyRequestBytes { context.read() } else { isReadHeld = true }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    session.socketTakesMore = context.channel.isWritable
    if context.channel.isWritable {
      // A client that takes data is alive, though its response to a PING may be far behind.
      lastHeard = .now()
      scheduleFlush()
      resumeReading()
    }
    context.fireChannelWritabilityChanged()
  }

  private func resumeReading() {
    guard isReadHeld, let context else { return }
    isReadHeld = false
    read(context: context)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case WebDrain.announce, WebDrain.release: beginShutdown()
    case WebDrain.closeNow, is ConnectionEvicted:
      isClosing = true
      session.stop()
      flush()
      end()
      context.close(promise: nil)
    default: break
    }
    context.fireUserInboundEventTriggered(event)
  }

  // MARK: Receiving

  private func receive(_ input: inout ByteBuffer) {
    while !isClosing {
      switch session.next(&input, now: lastHeard) {
      case .needMoreBytes: return
      case .request(let slot, let id, let head, let endStream): begin(slot, id, head, endStream)
      case .data(let owner, let bytes, let endStream):
        guard let exchange = owner.user as? ServerExchange else { continue }
        exchange.body.feed(buffer: bytes)
        if endStream { exchange.body.finish() }
      case .trailers(let owner, _):
        (owner.user as? ServerExchange)?.body.finish()
      case .reset(let owner, _):
        (owner.user as? ServerExchange)?.cancel(.disconnected)
      case .settingsChanged:
        if !hasSettings { timeout = info.limits.headerTimeout }
        hasSettings = true
      case .response, .goAway: break
      case .pong: closeIfDone()
      case .notHTTP2, .failed:
        flush()
        close()
      }
      notifyDrained()
    }
  }

  private func begin(_ slot: Int, _ id: UInt32, _ head: HTTP2Head, _ endStream: Bool) {
    guard let context else { return }
    let owner = HTTP2StreamOwner()
    session.attach(owner, to: slot, id: id)
    let body = endStream ? WebBody() : WebBody(loop: context.eventLoop, contentLength: head.contentLength)
    let headers = WebHeaders(lowercased: head.headers.fields)
    let isValid = head.path.utf8.first == UInt8(ascii: "/") || head.method == "CONNECT" || head.path == "*"
    let target = isValid ? try? WebTarget.split(head.path, method: head.method) : nil
    let request = WebRequest(
      method: head.method, path: target?.path ?? "", query: target?.query, headers: headers, version: .http2,
      secure: info.secure, clientCertificates: info.clientCertificates, remoteAddress: info.remoteAddress,
      body: body, authority: head.authority.isEmpty ? headers["host"] ?? "" : head.authority)
    let exchange = ServerExchange(
      request, body: body, loop: context.eventLoop, sink: self, stream: owner, info: info)
    lastBusy = lastHeard
    timeout = info.limits.idleTimeout
    info.slot?.markBusy()
    owner.user = exchange
    if !endStream {
      // The body lets go of this when it ends, at the latest with its exchange. Weak references would slow down
      // every retain of the connection.
      body.onDemand = { wanted in
        self.session.hold(owner, !wanted)
        self.scheduleFlush()
      }
    }
    guard target != nil else {
      sendHead(exchange, status: 400, [:], .none)
      end(exchange)
      return exchange.cancel(.malformed("malformed target"))
    }
    exchange.start(request, on: info.executor, info.handler)
  }

  private func notifyDrained() {
    for owner in session.takeDrained() { (owner.user as? ServerExchange)?.resume() }
  }

  // MARK: Sending

  func isFull(_ exchange: ServerExchange) -> Bool {
    exchange.stream.map { session.queuedBytes($0) > outboundMark } ?? false
  }

  var queuedBytes: Int { session.bufferedBytes }

  func sendHead(_ exchange: ServerExchange, status: Int, _ headers: WebHeaders, _ framing: ResponseFraming) {
    guard let stream = exchange.stream else { return }
    var fields: [(name: String, value: String)] = []
    fields.reserveCapacity(headers.fields.count + 2)
    fields.append((":status", String(status)))
    var hasDate = false
    for field in headers.fields {
      switch field.name {
      // RFC 9113 §8.2.2.
      case "connection", "keep-alive", "transfer-encoding", "upgrade", "proxy-connection": continue
      case "date": hasDate = true
      default: break
      }
      fields.append(field)
    }
    if !hasDate { fields.append(("date", HTTPDate.now())) }
    if case .none = framing {
      session.sendHead(stream, Headers(fields), endStream: true)
    } else {
      session.sendHead(stream, Headers(fields), endStream: false)
    }
    scheduleFlush()
  }

  func sendBody(_ exchange: ServerExchange, _ bytes: ByteBuffer, last: Bool) {
    guard let stream = exchange.stream else { return }
    session.sendData(stream, bytes, endStream: last)
    scheduleFlush()
  }

  func end(_ exchange: ServerExchange) {
    guard let stream = exchange.stream else { return }
    session.sendData(stream, ByteBuffer(), endStream: true)
    // The rest of the request is discarded. Some clients read no response before they have sent it all.
    session.hold(stream, false)
    scheduleFlush()
  }

  func abort(_ exchange: ServerExchange) {
    guard let stream = exchange.stream else { return }
    session.reset(stream, .internalError)
    scheduleFlush()
  }

  private func scheduleFlush() {
    guard !isReading, !isFlushing, !isFlushScheduled, let context else { return }
    isFlushScheduled = true
    context.eventLoop.assumeIsolated().execute {
      self.isFlushScheduled = false
      self.flush()
    }
  }

  private func flush() {
    guard let context, !isFlushing else { return }
    isFlushing = true
    while session.hasOutbound {
      // The channel may tell of its writability within the write, and then more is framed.
      var frames = session.takeOutbound()
      context.writeAndFlush(wrapOutboundOut(frames), promise: nil)
      session.wrote(&frames)
      notifyDrained()
    }
    isFlushing = false
    updateAccount(context.channel)
    closeIfDone()
  }

  private func updateAccount(_ channel: any Channel) {
    var bytes = session.bufferedBytes + info.unsentBytes(of: channel)
    var requestBytes = 0
    if !info.account.isTrusted {
      let exchanges = session.owners.compactMap { $0.user as? ServerExchange }
      requestBytes = exchanges.reduce(0) { $0 + $1.requestBytes }
      bytes += requestBytes + session.streamCount * Self.streamOverhead
      // A trusted connection stays busy until a check finds its responses sent.
      if exchanges.isEmpty { info.slot?.markIdle() }
    }
    hasTooManyRequestBytes = requestBytes > info.limits.untrustedBytes.perConnection / 4
    info.account.update(bytes)
    resumeReading()
  }

  // MARK: Ending

  private func end() {
    isClosing = true
    for owner in session.owners { (owner.user as? ServerExchange)?.cancel(.disconnected) }
  }

  private func beginShutdown() {
    guard !isClosing, let context else { return }
    session.beginShutdown()
    scheduleFlush()
    _ = context.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(500)) {
      self.session.goAway()
      self.resetLeftovers(now: .now(), gracePeriod: .zero)
      self.flush()
    }
  }

  private func closeIfDone() {
    if session.hasGoneAway, session.streamCount == 0, !session.hasOutbound { close() }
  }

  /// Closes the connection once the client has received what was written.
  private func close() {
    guard !isClosing, let context else { return }
    end()
    GracefulClose.begin(on: context.channel, timeout: info.limits.idleTimeout)
  }

  // MARK: Timeouts

  private func scheduleCheck() {
    timer = context?.eventLoop.assumeIsolated().scheduleTask(in: info.checkInterval) { self.check() }
  }

  /// As in Go's server, a connection without streams times out however many PINGs it sends.
  private func check() {
    guard let context else { return }
    scheduleCheck()
    let now = NIODeadline.now()
    if session.streamCount == 0, context.channel.unsentBytes == 0 { info.slot?.markIdle() }
    guard !isClosing else { return }
    if session.streamCount > 0 { lastBusy = now }
    resetLeftovers(now: now, gracePeriod: info.checkInterval)
    if now - lastBusy > timeout {
      session.stop()
      flush()
      close()
    } else if now - lastHeard > .seconds(60) {
      close()
    } else {
      if now - lastHeard > .seconds(30) { session.ping() }
      flush()
    }
  }

  /// Resets the streams whose client does not take its response, or goes on with a request that has one.
  ///
  /// RFC 9113 §8.1 allows the latter reset at once, but curl then drops the response that came with it.
  private func resetLeftovers(now: NIODeadline, gracePeriod: TimeAmount) {
    let earlier = leftovers
    leftovers = [:]
    for owner in session.owners where owner.user == nil {
      let queued = session.queuedBytes(owner)
      let since = earlier[owner.id].flatMap { $0.queuedBytes == queued ? $0.since : nil } ?? now
      if now - since >= (queued == 0 ? gracePeriod : info.limits.idleTimeout) {
        session.reset(owner, queued == 0 ? .noError : .cancel)
      } else {
        leftovers[owner.id] = (queued, since)
      }
    }
  }
}
