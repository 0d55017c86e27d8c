internal import HTTP2
internal import NIOCore
internal import Primitives
internal import Sockets
internal import TLS

/// Finds out what a client speaks, by ALPN or its first bytes, and gives its place to the handler for that.
final class ProtocolChooser: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

  private let secure: Bool
  private let limits: WebServer.Limits
  private let budget: BufferBudget
  private let slot: ConnectionSlot?
  private let executor: LoopTaskExecutor
  private let handler: WebServer.Handler
  private var certificates: [[UInt8]] = []
  private var proxiedClient: SocketAddress?
  private var unread = ByteBuffer()
  private var isChosen = false
  private var drain: WebDrain?
  private var timer: Scheduled<Void>?

  init(
    secure: Bool, budget: BufferBudget, slot: ConnectionSlot?, executor: LoopTaskExecutor,
    handler: @escaping WebServer.Handler
  ) {
    self.secure = secure
    limits = budget.limits
    self.budget = budget
    self.slot = slot
    self.executor = executor
    self.handler = handler
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let limit = secure ? limits.handshakeTimeout : limits.headerTimeout
    let bound = NIOLoopBound(context, eventLoop: context.eventLoop)
    timer = context.eventLoop.scheduleTask(in: limit) { bound.value.close(promise: nil) }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
  }

  func channelInactive(context: ChannelHandlerContext) {
    timer?.cancel()
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case let found as TLSEstablished:
      certificates = found.peerCertificates
      if !found.applicationProtocol.isEmpty {
        choose(context, isHTTP2: found.applicationProtocol == "h2")
      }
    case let client as ProxiedClient: proxiedClient = client.address
    case WebDrain.announce:
      // For the client the handshake may be done, and its request on the way.
      drain = .announce
      let bound = NIOLoopBound(context, eventLoop: context.eventLoop)
      timer?.cancel()
      timer = context.eventLoop.scheduleTask(in: .seconds(1)) { bound.value.close(promise: nil) }
    case WebDrain.release: drain = drain ?? .release
    case WebDrain.closeNow: context.close(promise: nil)
    default: break
    }
    if !isChosen { context.fireUserInboundEventTriggered(event) }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    guard !isChosen else { return context.fireChannelRead(data) }
    unread.writeBuffer(&bytes)
    let start = unread.readableBytesView.prefix(Self.preface.count)
    guard start.elementsEqual(Self.preface.prefix(start.count)) else {
      return choose(context, isHTTP2: false)
    }
    if start.count == Self.preface.count { choose(context, isHTTP2: true) }
  }

  private func choose(_ context: ChannelHandlerContext, isHTTP2: Bool) {
    guard !isChosen else { return }
    isChosen = true
    timer?.cancel()
    let remote = proxiedClient ?? context.channel.remoteAddress
    let info = ServerConnectionInfo(
      deadlines: Deadlines(context.eventLoop), executor: executor, handler: handler, limits: limits,
      account: BufferAccount(budget, channel: context.channel), slot: slot, secure: secure,
      clientCertificates: certificates,
      remoteAddress: remote.map { "\(Self.host($0)):\($0.port ?? 0)" } ?? "")
    let next: any ChannelHandler = isHTTP2 ? HTTP2ServerHandler(info) : HTTP1ServerHandler(info)
    do {
      try context.pipeline.syncOperations.addHandler(next, position: .after(self))
    } catch {
      return context.close(promise: nil)
    }
    if let drain { context.fireUserInboundEventTriggered(drain) }
    if unread.readableBytes > 0 {
      context.fireChannelRead(NIOAny(unread))
      context.fireChannelReadComplete()
    }
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  private static func host(_ address: SocketAddress) -> String {
    let ip = address.ipAddress ?? ""
    return HostText.bracketed(ip)
  }
}
