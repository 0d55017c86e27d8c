internal import DequeModule
internal import HTTP2
internal import NIOCore

/// A client's connection in HTTP/2, for any number of requests.
///
/// `@unchecked Sendable`: the state belongs to `loop`; only the reference crosses threads.
final class HTTP2ClientHandler: ChannelInboundHandler, ClientConnection, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  let loop: any EventLoop
  private let deadlines: Deadlines
  let isHTTP2 = true
  private var session: HTTP2Session
  private var context: ChannelHandlerContext?
  private var partialFrame = PartialFrame()
  private var waiting = Deque<ClientExchange>()
  private var isReading = false
  private var isFlushing = false
  private var isFlushScheduled = false
  private var isClosed = false
  private var isDraining = false
  private var lastHeard = NIODeadline.now()
  private let minPingAfter: TimeAmount
  /// That of the last ping, or at first the time of the TLS handshake.
  private var roundTrip: TimeAmount
  private var pingSentAt: NIODeadline?
  /// Checks since the last bytes came. They are counted, so a stall of this process is not taken for silence.
  private var silentChecks = 0
  private var timer: Scheduled<Void>?
  private let idleTimeout: TimeAmount
  private var lastUsed = NIODeadline.now()
  private var reservations = 0
  /// Succeeds with the server's first SETTINGS, which state its stream limit.
  private var ready: EventLoopPromise<any ClientConnection>?

  init(
    loop: any EventLoop, options: WebClient.Options, handshakeTime: TimeAmount,
    ready: EventLoopPromise<any ClientConnection>
  ) {
    self.loop = loop
    self.ready = ready
    minPingAfter = options.pingAfter
    roundTrip = handshakeTime
    idleTimeout = options.idleTimeout
    deadlines = Deadlines(loop)
    var limits = HTTP2Session.Limits()
    // Responses are longer than requests, and each WINDOW_UPDATE costs both sides a system call.
    limits.streamWindowBytes = 1 << 20
    session = HTTP2Session(isServer: false, limits: limits, now: .now())
  }

  /// With less time than a ping needs, no connection would last on a slow path.
  private var pingAfter: TimeAmount { max(minPingAfter, roundTrip * 2) }
  private var isUsable: Bool { !isClosed && !isDraining && session.isOpen }
  private var load: Int { session.streamCount + waiting.count + reservations }

  func reserve() -> Reservation {
    guard isUsable else { return isClosed ? .closed : .draining }
    // A server that allows no streams for now would allow none on another connection either.
    guard load < session.streamLimit || session.streamLimit == 0 else { return .full }
    reservations += 1
    lastUsed = .now()
    return .reserved
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    scheduleFlush()
    scheduleCheck()
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
    self.context = nil
  }

  func close() {
    session.stop()
    flush()
    context?.close(promise: nil)
  }

  /// Takes no new requests, and closes when those under way have ended.
  func closeWhenIdle() {
    isDraining = true
    refuseWaiting()
    closeIfDone()
  }

  /// Fails the safe requests with `error`, and refuses those that have no stream yet.
  func cancelRepeatable(_ error: any Error) {
    refuseWaiting()
    for exchange in session.owners.compactMap({ $0.user as? ClientExchange }) where exchange.request.isSafe {
      exchange.cancel(error)
    }
  }

  private func refuseWaiting() {
    let left = waiting
    waiting = []
    for exchange in left { exchange.fail(WebError.refused, isUnprocessed: true) }
  }

  // MARK: Requests

  func start(_ exchange: ClientExchange) {
    guard isUsable else { return exchange.fail(WebError.refused, isUnprocessed: true) }
    reservations -= 1
    exchange.startTimer(in: deadlines)
    // An exchange lets go of its closures when it ends. Weak references would slow down every retain of the
    // connection.
    exchange.onCancel = { [self, stream = exchange.stream] in
      waiting.removeAll { $0.stream === stream }
      session.reset(stream, .cancel)
      stream.user = nil
      openWaiting()
      scheduleFlush()
      closeIfDone()
    }
    waiting.append(exchange)
    openWaiting()
  }

  private func openWaiting() {
    while isUsable, session.hasRoom, let exchange = waiting.popFirst() {
      guard !exchange.isOver else { continue }
      let request = exchange.request
      var fields: [(name: String, value: String)] = []
      fields.reserveCapacity(request.headers.fields.count + 5)
      fields.append((":method", request.method))
      fields.append((":scheme", request.secure ? "https" : "http"))
      fields.append((":authority", request.headers["host"] ?? request.authority))
      fields.append((":path", request.path))
      for field in request.headers.fields {
        switch field.name {
        case "host", "connection", "keep-alive", "transfer-encoding", "upgrade", "content-length": continue
        default: fields.append(field)
        }
      }
      if !request.body.isEmpty { fields.append(("content-length", String(request.body.count))) }
      exchange.stream.user = exchange
      guard session.open(exchange.stream, Headers(fields), endStream: request.body.isEmpty) else {
        isDraining = true
        exchange.fail(WebError.refused, isUnprocessed: true)
        continue
      }
      if !request.body.isEmpty {
        session.sendData(exchange.stream, ByteBuffer(bytes: request.body), endStream: true)
      }
      exchange.body?.onDemand = { [self, stream = exchange.stream] wanted in
        session.hold(stream, !wanted)
        scheduleFlush()
      }
    }
    scheduleFlush()
  }

  // MARK: The channel

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    lastHeard = .now()
    silentChecks = 0
    guard !isClosed else { return }
    var read = unwrapInboundIn(data)
    isReading = true
    while !isClosed, var input = partialFrame.nextInput(from: &read) {
      receive(&input)
      if !isClosed { partialFrame.keep(input) }
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    isReading = false
    openWaiting()
    flush()
    closeIfDone()
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    session.socketTakesMore = context.channel.isWritable
    if context.channel.isWritable { scheduleFlush() }
  }

  func channelInactive(context: ChannelHandlerContext) {
    timer?.cancel()
    end(WebError.disconnected)
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    abort(WebError.wrapping(error))
  }

  /// Fails all requests with `error`, and closes the connection.
  func abort(_ error: any Error) {
    end(error)
    context?.close(promise: nil)
  }

  private func end(_ error: any Error) {
    isClosed = true
    ready.take()?.fail(error)
    for owner in session.owners { take(owner)?.fail(error) }
    refuseWaiting()
  }

  private func take(_ owner: HTTP2StreamOwner) -> ClientExchange? {
    defer { owner.user = nil }
    return owner.user as? ClientExchange
  }

  private func receive(_ input: inout ByteBuffer) {
    while !isClosed {
      switch session.next(&input, now: lastHeard) {
      case .needMoreBytes: return
      case .response(let owner, let head, let endStream):
        (owner.user as? ClientExchange)?.receive(
          status: head.status, WebHeaders(lowercased: head.headers.fields), contentLength: head.contentLength)
        if endStream { take(owner)?.finish() }
      case .data(let owner, let bytes, let endStream):
        (owner.user as? ClientExchange)?.body?.feed(buffer: bytes)
        if endStream { finish(owner) }
      case .trailers(let owner, _): finish(owner)
      case .reset(let owner, let code):
        take(owner)?.fail(
          code == .refusedStream ? WebError.refused : WebError.disconnected,
          isUnprocessed: code == .refusedStream)
      case .goAway(let last, _):
        isDraining = true
        for owner in session.closeStreams(above: last) {
          take(owner)?.fail(WebError.refused, isUnprocessed: true)
        }
        refuseWaiting()
      case .failed, .notHTTP2:
        flush()
        end(WebError.malformed("HTTP/2"))
        context?.close(promise: nil)
      case .settingsChanged: ready.take()?.succeed(self)
      case .pong: if let sent = pingSentAt.take() { roundTrip = lastHeard - sent }
      case .request: break
      }
      _ = session.takeDrained()
    }
  }

  private func finish(_ owner: HTTP2StreamOwner) {
    take(owner)?.finish()
    closeIfDone()
  }

  private func closeIfDone() {
    guard isDraining, !isClosed, session.streamCount == 0 else { return }
    isClosed = true
    context?.close(promise: nil)
  }

  private func scheduleFlush() {
    guard !isReading, !isFlushing, !isFlushScheduled, context != nil else { return }
    isFlushScheduled = true
    loop.assumeIsolated().execute {
      self.isFlushScheduled = false
      self.flush()
    }
  }

  private func flush() {
    guard let context, !isFlushing else { return }
    isFlushing = true
    while session.hasOutbound {
      var frames = session.takeOutbound()
      context.writeAndFlush(wrapOutboundOut(frames), promise: nil)
      session.wrote(&frames)
    }
    isFlushing = false
  }

  private func scheduleCheck() {
    timer = loop.assumeIsolated().scheduleTask(in: .nanoseconds(pingAfter.nanoseconds / 2)) {
      guard let context = self.context else { return }
      if self.load > 0 { self.lastUsed = .now() }
      if self.lastUsed + self.idleTimeout < .now() { return self.close() }
      self.silentChecks += 1
      if self.silentChecks > 4 { return context.close(promise: nil) }
      // A long round trip is measured again, so that one stall does not delay the detection of a later loss.
      if self.pingSentAt == nil, self.silentChecks > 2 || self.pingAfter > self.minPingAfter {
        self.pingSentAt = .now()
        self.session.ping()
        self.scheduleFlush()
      }
      self.scheduleCheck()
    }
  }
}
