internal import NIOCore
internal import NIOHTTP1
internal import Sockets

/// Serves one HTTP/1.1 GET or HEAD request without a body, and then closes the connection.
final class PlainHTTPHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  static let maxHeadBytes = 8192
  static let requestTimeout = TimeAmount.seconds(10)
  private static let responseTimeout = TimeAmount.seconds(60)

  private let responder: PlainHTTPResponder?
  private let slot: ConnectionSlot?
  private let parser = HTTP1Parser(.request, maxHeadBytes: PlainHTTPHandler.maxHeadBytes)
  private var awaitsRequest = true
  private var context: ChannelHandlerContext?
  private var timer: Scheduled<Void>?

  /// Without a responder, every request is refused.
  init(responder: PlainHTTPResponder?, slot: ConnectionSlot?) {
    self.responder = responder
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
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard awaitsRequest else { return }
    var input = unwrapInboundIn(data)
    do throws(HTTP1Error) {
      guard case .head(let head) = try parser.next(&input) else { return }
      awaitsRequest = false
      serve(head, on: context.eventLoop)
    } catch {
      awaitsRequest = false
      respond(Self.refusal(status: error.status))
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case ShutdownEvent.announce: if awaitsRequest { close(after: ShutdownEvent.patience) }
    case ShutdownEvent.closeNow: context.close(promise: nil)
    case ChannelEvent.inputClosed: if awaitsRequest { context.close(promise: nil) }
    default: context.fireUserInboundEventTriggered(event)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  private func close(after timeout: TimeAmount) {
    timer?.cancel()
    timer = context?.eventLoop.assumeIsolated().scheduleTask(in: timeout) {
      self.context?.close(promise: nil)
    }
  }

  private func serve(_ head: HTTP1Head, on loop: any EventLoop) {
    guard head.target.utf8.first == UInt8(ascii: "/"),
      head.headers.fields.allSatisfy({ $0.value.utf8.allSatisfy { $0 < 0x80 } })
    else { return respond(Self.refusal(status: 400)) }
    guard head.method == "GET" || head.method == "HEAD" else { return respond(Self.refusal(status: 405)) }
    guard head.framing == .none else { return respond(Self.refusal(status: 413)) }
    guard let responder else {
      return respond(PlainResponse(status: 400, text: "This port speaks gRPC over HTTP/2.\n"))
    }
    let parts = head.target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
    let request = PlainRequest(
      method: head.method, path: String(parts[0]), query: parts.count > 1 ? String(parts[1]) : nil,
      headers: head.headers)
    slot?.markBusy()
    close(after: Self.responseTimeout)
    let bound = NIOLoopBound(self, eventLoop: loop)
    responder(request) { response in
      loop.execute { bound.value.respond(response, omitsBody: request.method == "HEAD") }
    }
  }

  private static func refusal(status: Int) -> PlainResponse {
    switch status {
    case 405: PlainResponse(status: 405, text: "Only GET and HEAD are allowed.\n")
    // 501 stands for an unknown transfer coding, which announces a body.
    case 413, 501: PlainResponse(status: 413, text: "Requests to this port must not have a body.\n")
    case 431: PlainResponse(status: 431, text: "The request headers are too large.\n")
    default: PlainResponse(status: 400, text: "This port speaks gRPC over HTTP/2, and HTTP/1.1 GET.\n")
    }
  }

  private func respond(_ response: PlainResponse, omitsBody: Bool = false) {
    guard let context else { return }
    let reason = HTTPResponseStatus(statusCode: response.status).reasonPhrase
    var bytes = ByteBuffer()
    bytes.writeString("HTTP/1.1 \(response.status) \(reason)\r\n")
    bytes.writeString("Content-Type: \(response.contentType)\r\n")
    bytes.writeString("Content-Length: \(response.body.readableBytes)\r\nConnection: close\r\n\r\n")
    if !omitsBody { bytes.writeImmutableBuffer(response.body) }
    context.write(wrapOutboundOut(bytes), promise: nil)
    GracefulClose.begin(on: context.channel, timeout: Self.requestTimeout)
    slot?.markIdle()
  }
}
