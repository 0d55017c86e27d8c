internal import NIOCore

/// One side of a connection that is carried through. What comes in here leaves at the other side; a side that
/// can't take more holds back the reading of the other, so that little is ever kept.
///
/// Both sides are on one event loop, to which all state belongs.
final class RelayHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// An event for the client's side of a `pair`: close the connection when it seems to have no request under way.
  struct Drain {
    var start: NIODeadline
  }

  private var partner: RelayHandler?
  private var context: ChannelHandlerContext?
  private var wantsRead = false
  private var onFirstRead: (() -> Void)?
  private let facesServer: Bool
  /// These are set only on the client's side of a `pair`.
  private var activity: ConnectionActivity?
  private var drain: Drain?
  private var closing: Scheduled<Void>?

  private init(facesServer: Bool) {
    self.facesServer = facesServer
  }

  static func pair(onFirstResponse: @escaping () -> Void) -> (client: RelayHandler, server: RelayHandler) {
    let (one, other) = (RelayHandler(facesServer: false), RelayHandler(facesServer: true))
    other.onFirstRead = onFirstResponse
    one.activity = ConnectionActivity(openedAt: .now())
    one.partner = other
    other.partner = one
    return (one, other)
  }

  /// A pair in which either side may close its output and still receive.
  static func symmetricPair() -> (RelayHandler, RelayHandler) {
    let (one, other) = (RelayHandler(facesServer: false), RelayHandler(facesServer: false))
    one.partner = other
    other.partner = one
    return (one, other)
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    partner = nil
    closing?.cancel()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    onFirstRead.take()?()
    (facesServer ? partner : self)?.received(unwrapInboundIn(data).readableBytes, fromServer: facesServer)
    partner?.context?.write(data, promise: nil)
  }

  func channelReadComplete(context: ChannelHandlerContext) { partner?.context?.flush() }

  /// A client may close its output and still wait for a response. A server that closes its output is done.
  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed {
      if facesServer {
        context.close(promise: nil)
      } else {
        partner?.context?.close(mode: .output, promise: nil)
      }
    }
    if let event = event as? Drain {
      drain = event
      scheduleClose()
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { partner?.readAgain() }
  }

  func read(context: ChannelHandlerContext) {
    if partner?.context?.channel.isWritable ?? false {
      context.read()
    } else {
      wantsRead = true
    }
  }

  private func received(_ bytes: Int, fromServer: Bool) {
    activity?.received(bytes: bytes, fromServer: fromServer, at: .now())
    scheduleClose()
  }

  private func scheduleClose() {
    guard let drain, let context else { return }
    closing?.cancel()
    guard let time = activity?.closingTime(drainingSince: drain.start) else { return }
    closing = context.eventLoop.assumeIsolated().scheduleTask(deadline: time) {
      // A client that reads slowly holds the server back, which is silent then in the middle of a response.
      guard self.context?.channel.isWritable == true else { return self.received(0, fromServer: true) }
      self.partner?.context?.close(promise: nil)
    }
  }

  private func readAgain() {
    guard wantsRead else { return }
    wantsRead = false
    context?.read()
  }
}
