internal import DequeModule
internal import NIOCore
internal import Sockets
internal import Synchronization
internal import TLS

/// The handler of one client's connection: the only one behind TLS. All of it runs on the channel's loop.
final class ServerConnection: ChannelDuplexHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = Never
  typealias OutboundOut = ByteBuffer

  let eventLoop: any EventLoop
  let remoteAddress: SocketAddress?
  let usesTLS: Bool
  let clientCommonName: String?
  let limits: ServerLimits
  private let router: any CallRouter
  private let plainHTTP: PlainHTTPResponder?
  let rotation: (any ServerRotation)?
  private let slot: ConnectionSlot?
  private let traffic: ClientTraffic?

  var http2: HTTP2Connection<ServerStream>
  var context: ChannelHandlerContext?
  /// Reused for the responses that are copied into a frame at once, as nearly all short ones are.
  var shortResponse = ByteBuffer()
  private var partialFrame = PartialFrame()
  private var partialMessageBytes = 0
  private var inflater: MessageInflater
  var hasReceivedMessage = false
  /// Calls that start when answers have drained, in their order. To read nothing more from the socket would
  /// not do: the client's WINDOW_UPDATE, without which no answer drains, comes by it too.
  private var held = Deque<ServerStream>()
  var isReading = false
  private var isFlushScheduled = false
  private var isFlushing = false
  private var isReadHeld = false
  var isClosing = false
  /// Set while nothing is sent, because `rotation` delays the handshake.
  var handshakeTimer: Scheduled<Void>?
  /// Calls that `rotation` has refused, and whose client is about to be told.
  var refusedCalls: [ServerStream] = []
  var lastHeard: NIODeadline
  var deadlineTimer = DeadlineTimer()
  var pingTimer = DeadlineTimer()
  /// The preface's, then the first call's, then keepalive's, then the shutdown's.
  var timer: Scheduled<Void>?

  init(
    channel: any Channel, router: any CallRouter, limits: ServerLimits, plainHTTP: PlainHTTPResponder?,
    rotation: (any ServerRotation)? = nil, slot: ConnectionSlot? = nil
  ) {
    eventLoop = channel.eventLoop
    remoteAddress = channel.remoteAddress
    usesTLS = channel.usesTLS
    clientCommonName = channel.clientCommonName
    self.router = router
    self.limits = limits
    self.plainHTTP = plainHTTP
    self.rotation = rotation
    self.slot = slot
    traffic = router.traffic
    let now = NIODeadline.now()
    lastHeard = now
    inflater = MessageInflater(
      maxMessageBytes: limits.maxMessageBytes, bytesPerSecond: limits.inflatedBytesPerSecond, now: now)
    http2 = HTTP2Connection(limits.configuration, now: now)
    http2.bandwidthPing = BandwidthPing()
  }

  // MARK: The channel

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
  }

  func channelActive(context: ChannelHandlerContext) {
    timer = eventLoop.assumeIsolated().scheduleTask(in: limits.prefaceTimeout) { self.checkPreface() }
    if let rotation { delayHandshake(until: eventLoop.now + rotation.longestHandshakeDelay) }
    context.fireChannelActive()
  }

  func channelInactive(context: ChannelHandlerContext) {
    end(.init(.cancelled, "the connection closed"))
    timer?.cancel()
    endHandshakeDelay()
    deadlineTimer.cancel()
    pingTimer.cancel()
    context.fireChannelInactive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    lastHeard = NIODeadline.now()
    guard !isClosing else { return }
    var read = unwrapInboundIn(data)
    traffic?.received.wrappingAdd(read.readableBytes, ordering: .relaxed)
    isReading = true
    while !isClosing, var input = partialFrame.nextInput(from: &read) {
      receive(&input)
      if !isClosing { partialFrame.keep(input) }
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    isReading = false
    flush()
    if http2.bandwidthPing?.isHeld == true, !isClosing {
      pingTimer.set(lastHeard + BandwidthPing.maxDelay, on: eventLoop) { self.pingTimerFired() }
    }
    context.fireChannelReadComplete()
  }

  /// While the client doesn't take its answers, nothing more is read from it.
  func read(context: ChannelHandlerContext) {
    if http2.socketTakesMore {
      context.read()
    } else {
      isReadHeld = true
    }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    http2.socketTakesMore = context.channel.isWritable
    if http2.socketTakesMore {
      http2.pump()
      scheduleFlush()
      if isReadHeld {
        isReadHeld = false
        context.read()
      }
    }
    context.fireChannelWritabilityChanged()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  /// The client's FIN: what it asked may still be answered only as far as the socket goes; a client that
  /// half-closes a connection is not known to gRPC.
  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case ChannelEvent.inputClosed: context.close(promise: nil)
    case ShutdownEvent.announce: beginShutdown()
    case ShutdownEvent.closeNow: closeNow()
    case is ConnectionEvicted:
      end(GRPCStatus(.unavailable, "too many connections"))
      flush()
    default: break
    }
    context.fireUserInboundEventTriggered(event)
  }

  // MARK: Receiving

  private func receive(_ input: inout ByteBuffer) {
    while !isClosing {
      switch http2.next(&input, now: lastHeard) {
      case .needMoreBytes:
        return
      case .request(let slot, let id, let head, let endStream):
        begin(slot, id, head, endStream: endStream)
      case .data(let call, let bytes, let endStream):
        receive(bytes, on: call, endStream: endStream)
      case .trailers(let call, _):
        receiveEnd(of: call)
      case .reset(let call, _, _):
        cancel(call)
      case .settingsChanged, .response, .goAway:
        break
      case .pong:
        closeIfDone()
      case .notHTTP2:
        isClosing = true
        timer?.cancel()
        endHandshakeDelay()
        let handler = PlainHTTPHandler(
          responder: plainHTTP, router: router, slot: slot, usesTLS: usesTLS,
          clientCommonName: clientCommonName)
        if let context { handler.replace(context, input: input) }
        return
      case .failed(let error):
        fail(error)
      }
      if !http2.drained.isEmpty { notifyWritable() }
    }
  }

  private func begin(_ slot: Int, _ id: StreamID, _ head: MessageHead, endStream: Bool) {
    // A client that has not waited for the handshake would gain nothing from a later one.
    endHandshakeDelay()
    var deadline: NIODeadline?
    if head.isGRPC, case .success(let timeout) = head.timeout { deadline = lastHeard + timeout }
    let call = ServerStream(
      connection: self, slot: slot, id: id, head: head, deadline: deadline,
      maxMessageBytes: limits.maxMessageBytes)
    http2.attach(call, to: slot)
    if hasReceivedMessage { self.slot?.markBusy() }
    guard head.isGRPC else { return beginPlain(call, endStream: endStream) }
    if let refusal = Self.refusal(of: head) {
      refuse(call, refusal)
      return
    }
    if held.isEmpty, http2.queuedBytes <= limits.connectionOutboundBytes {
      start(call)
    } else {
      call.isHeld = true
      held.append(call)
    }
    if let deadline, !call.isEnded { setTimer(deadline) }
    if endStream { receiveEnd(of: call) }
  }

  private func beginPlain(_ call: ServerStream, endStream: Bool) {
    let exchange = HTTP2Exchange(call)
    guard call.path.utf8.first == UInt8(ascii: "/") else { return refuse(call, .http(400)) }
    guard http2.queuedBytes <= limits.connectionOutboundBytes else { return refuse(call, .http(503)) }
    hasReceivedMessage = true
    slot?.markBusy()
    let handler = router.handler(for: exchange)
    guard !call.isEnded else { return }
    guard let handler else { return exchange.servePage(from: plainHTTP) }
    call.handler = handler
    if endStream { handler.receivedEnd() }
  }

  private func start(_ call: ServerStream) {
    guard let handler = router.handler(for: call) else {
      if !call.isEnded { finish(Self.unknown(call.path, router), on: call) }
      return
    }
    if !call.isEnded { call.handler = handler }
  }

  private func startHeld() {
    while !isClosing, http2.queuedBytes <= limits.connectionOutboundBytes / 2, let call = held.popFirst() {
      call.isHeld = false
      start(call)
      receive(ByteBuffer(), on: call, endStream: call.hasHeldEnd)
    }
  }

  private func receive(_ bytes: ByteBuffer, on call: ServerStream, endStream: Bool) {
    guard !call.isEnded else { return }
    guard call.head.isGRPC else {
      call.handler?.received(bytes)
      if endStream { receiveEnd(of: call) }
      return
    }
    call.reader.append(bytes)
    partialMessageBytes += bytes.readableBytes
    do throws(GRPCStatus) {
      while !call.isEnded, !call.isHeld, let message = try nextMessage(of: call) {
        hasReceivedMessage = true
        slot?.markBusy()
        call.handler?.received(message)
      }
    } catch {
      abort(call, error)
    }
    guard !call.isEnded else { return }
    // One message of the largest size must always fit.
    guard partialMessageBytes <= max(limits.maxPartialMessageBytes, limits.maxMessageBytes + 5) else {
      return abort(call, GRPCStatus(.resourceExhausted, "too many unfinished messages on this connection"))
    }
    if endStream { receiveEnd(of: call) }
  }

  private func nextMessage(of call: ServerStream) throws(GRPCStatus) -> ByteBuffer? {
    let before = call.reader.partialBytes
    let message: (bytes: ByteBuffer, isCompressed: Bool)?
    do throws(MessageReader.Failure) {
      message = try call.reader.next(allowingCompressed: true)
    } catch {
      throw Self.status(of: error, limits)
    }
    partialMessageBytes -= before - call.reader.partialBytes
    guard let message, message.isCompressed else { return message?.bytes }
    return try inflater.inflate(message.bytes, encoding: call.head.encoding, now: lastHeard)
  }

  private func receiveEnd(of call: ServerStream) {
    guard !call.isEnded else { return }
    guard !call.isHeld else {
      call.hasHeldEnd = true
      return
    }
    guard call.reader.partialBytes == 0 else {
      return abort(call, GRPCStatus(.internalError, "the request ended in the middle of a message"))
    }
    call.handler?.receivedEnd()
  }

  /// Ends a call on behalf of the transport, and tells its handler, which may hold watches or timers.
  func abort(_ call: ServerStream, _ status: GRPCStatus) {
    let handler = call.handler
    finish(status, on: call)
    handler?.cancelled()
  }

  func setReceivingPaused(_ isPaused: Bool, on call: ServerStream) {
    guard http2.streams[call.slot].isHeld != isPaused else { return }
    http2.streams[call.slot].isHeld = isPaused
    http2.returnStreamWindow(call.slot)
    scheduleFlush()
  }

  /// The stream is gone already, or `http2` sends nothing more.
  func cancel(_ call: ServerStream) {
    guard let handler = endCall(call) else { return }
    handler.cancelled()
  }

  /// Returns its handler once, when the call hadn't ended.
  private func endCall(_ call: ServerStream) -> (any CallHandler)? {
    guard !call.isEnded else { return nil }
    call.isEnded = true
    if call.isHeld { held.removeAll { $0 === call } }
    partialMessageBytes -= call.reader.partialBytes
    call.reader = MessageReader(maxMessageBytes: 0)
    return call.handler.take()
  }

  private func notifyWritable() {
    for call in http2.takeWritable() where !call.isEnded { call.handler?.writable() }
  }

  // MARK: Sending

  func bufferedBytes(of call: ServerStream) -> Int {
    http2.streams[call.slot].queuedBytes
  }

  func send(_ message: ByteBuffer, on call: ServerStream, finishing: Bool = false) {
    send(on: call, finishing: finishing) { $0.sendMessage(call.slot, message, last: false) }
  }

  func send(parts: [ByteBuffer], on call: ServerStream, finishing: Bool) {
    send(on: call, finishing: finishing) { $0.queueMessage(call.slot, parts: parts, last: false) }
  }

  private func send(
    on call: ServerStream, finishing: Bool, message frame: (inout HTTP2Connection<ServerStream>) -> Void
  ) {
    if !call.hasSentHead {
      call.hasSentHead = true
      http2.sendHead(call.slot, ResponseTemplates.head)
    }
    frame(&http2)
    if finishing {
      _ = endCall(call)
      http2.sendEnd(call.slot, .trailers(ResponseTemplates.ok))
    }
    scheduleFlush()
  }

  /// Frames a part of a response that is not gRPC.
  func sendPlain(
    on call: ServerStream, finishing: Bool = false, _ frame: (inout HTTP2Connection<ServerStream>) -> Void
  ) {
    guard !call.isEnded else { return }
    if finishing { _ = endCall(call) }
    frame(&http2)
    scheduleFlush()
  }

  func finish(_ status: GRPCStatus, on call: ServerStream) {
    guard call.head.isGRPC else {
      return sendPlain(on: call, finishing: true) { $0.reset(call.slot, .cancel) }
    }
    _ = endCall(call)
    if let status = status.isUnprocessed ? sendElsewhere(call, status) : status {
      http2.sendEnd(call.slot, .trailers(ResponseTemplates.trailers(status, withHead: !call.hasSentHead)))
    }
    scheduleFlush()
  }

  private func refuse(_ call: ServerStream, _ refusal: Refusal) {
    switch refusal {
    case .http(let status):
      _ = endCall(call)
      http2.sendEnd(call.slot, .trailers(ResponseTemplates.plain(status: status)))
    case .grpc(let status):
      finish(status, on: call)
    }
  }

  func scheduleFlush() {
    guard !isReading, !isFlushing, !isFlushScheduled else { return }
    isFlushScheduled = true
    eventLoop.assumeIsolated().execute {
      self.isFlushScheduled = false
      self.flush()
    }
  }

  func flush() {
    guard let context, !isFlushing, handshakeTimer == nil || isClosing else { return }
    isFlushing = true
    startHeld()
    http2.acknowledgeBandwidthPing()
    while http2.outbound.readableBytes > 0 {
      // The channel may tell of its writability within the write, and then more is framed.
      var frames = http2.takeOutbound()
      traffic?.sent.wrappingAdd(frames.readableBytes, ordering: .relaxed)
      context.writeAndFlush(wrapOutboundOut(frames), promise: nil)
      http2.recycle(&frames)
      http2.pump()
      if !http2.drained.isEmpty { notifyWritable() }
      startHeld()
    }
    isFlushing = false
    if http2.streams.count == 0 { slot?.markIdle() }
    closeIfDone()
  }
}
