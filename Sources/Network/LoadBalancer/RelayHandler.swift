internal import HTTP
internal import NIOCore

/// One side of a connection that is carried through. What comes in here leaves at the other side; a side that
/// can't take more holds back the reading of the other, so that little is ever kept.
///
/// Both sides are on one event loop, to which all state belongs.
final class RelayHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// An event for the client's side.
  enum Drain {
    /// Close the connection when it seems to have no request under way.
    case byGuess
    /// Leave that to the server.
    case byServer
  }

  /// One TLS record.
  private static let maxGreetingBytes = 5 + (16 << 10)
  private static let progressInterval = TimeAmount.milliseconds(25)

  private var partner: RelayHandler?
  private var context: ChannelHandlerContext?
  private var wantsRead = false
  private let facesServer: Bool
  /// These are set only on the server's side.
  private var onFirstRead: ((_ token: UInt64?) -> Void)?
  private var onProgress: (() -> Void)?
  private var nextProgressAt = NIODeadline.distantPast
  /// These are set only on the client's side. `greeting` is all that the client has sent, until a server responds.
  private var greeting: ByteBuffer?
  private var activity: ConnectionActivity?
  private var drainingSince: NIODeadline?
  private var closing: Scheduled<Void>?

  private init(facesServer: Bool) {
    self.facesServer = facesServer
  }

  static func clientSide() -> RelayHandler {
    let handler = RelayHandler(facesServer: false)
    handler.activity = ConnectionActivity(openedAt: .now())
    handler.greeting = ByteBuffer()
    return handler
  }

  /// Makes `server` the other side of this client. `onFirstResponse` gets the `ConnectionToken`.
  func attach(
    _ server: any Channel, onFirstResponse: @escaping (UInt64?) -> Void, onProgress: @escaping () -> Void
  ) throws {
    // The client has left, or has sent too much while it had no server.
    guard context != nil, let greeting else { throw ChannelError.ioOnClosedChannel }
    let other = RelayHandler(facesServer: true)
    (other.onFirstRead, other.onProgress) = (onFirstResponse, onProgress)
    try server.pipeline.syncOperations.addHandler(other)
    (partner, other.partner) = (other, self)
    if greeting.readableBytes > 0 { server.writeAndFlush(greeting, promise: nil) }
    readAgain()
  }

  /// Leaves the server if another can take its place, and returns whether it did. A ClientHello has no effect, so it
  /// can be sent twice.
  func detach() -> Bool {
    guard let greeting, greeting.readableBytes == 0 || ConnectionToken.read(from: greeting) != nil else {
      return false
    }
    partner?.onFirstRead = nil
    partner?.partner = nil
    partner = nil
    return true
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
    onFirstRead.take()?(partner?.greeting.take().flatMap(ConnectionToken.read))
    greeting?.writeImmutableBuffer(unwrapInboundIn(data))
    if greeting?.readableBytes ?? 0 > Self.maxGreetingBytes { greeting = nil }
    if let onProgress, .now() >= nextProgressAt {
      nextProgressAt = .now() + Self.progressInterval
      onProgress()
    }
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
        greeting = nil
        partner?.context?.close(mode: .output, promise: nil)
      }
    }
    if let event = event as? Drain {
      drainingSince = event == .byGuess ? drainingSince ?? .now() : nil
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
    closing.take()?.cancel()
    guard let drainingSince, let context else { return }
    guard let time = activity?.closingTime(drainingSince: drainingSince) else { return }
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
