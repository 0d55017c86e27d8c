internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Sockets
internal import TLS

/// Opens one connection of a client: TCP, a proxy's tunnel, TLS, and the version of HTTP that the server chooses.
struct Dialer: Sendable {
  /// client-go's period. It keeps a connection known to the NATs and load balancers on its way.
  private static let keepaliveSeconds: CInt = 30

  let host: String
  let port: Int
  let secure: Bool
  let options: WebClient.Options
  let extraHandshakeTime: TimeAmount
  /// Hears that a connection of HTTP/1.1 can take another request.
  let onIdle: @Sendable (HTTP1ClientHandler) -> Void
  let onClose: @Sendable (any ClientConnection) -> Void

  func connect(on loop: any EventLoop) -> EventLoopFuture<any ClientConnection> {
    let proxy: Proxy?
    do {
      proxy = try options.proxies.proxy(host: host, port: port, secure: secure)
    } catch {
      return loop.makeFailedFuture(error)
    }
    if secure, options.tls == nil {
      return loop.makeFailedFuture(WebError.tls("this client has no TLS configuration"))
    }
    let promise = loop.makePromise(of: (any ClientConnection).self)
    let timer = loop.scheduleTask(in: options.connectTimeout + extraHandshakeTime) {
      promise.fail(proxy == nil ? WebError.timeout : failure("i/o timeout", proxy, cause: .timedOut))
    }
    promise.futureResult.whenComplete { _ in timer.cancel() }
    ClientBootstrap(group: loop)
      .connectTimeout(options.connectTimeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.socketOption(.so_keepalive), value: 1)
      .channelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: .init(Self.keepaliveSeconds))
      .channelOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: .init(Self.keepaliveSeconds))
      .connect(host: proxy?.host ?? host, port: proxy?.port ?? port)
      .whenComplete { result in
        do {
          let channel = try result.get()
          promise.futureResult.whenFailure { _ in channel.close(promise: nil) }
          channel.closeFuture.whenComplete { _ in promise.futureResult.whenSuccess(onClose) }
          // Not in a channel initializer, which also runs for the addresses of a name that fail.
          if let proxy {
            try pass(proxy, on: channel, promise)
          } else {
            negotiate(on: channel, forwardProxy: nil, promise)
          }
        } catch {
          promise.fail(failure(SocketErrorText.of(error), proxy, cause: ConnectionFailure(error)))
        }
      }
    return promise.futureResult
  }

  private func failure(_ reason: String, _ proxy: Proxy?, cause: ConnectionFailure = .other) -> WebError {
    let route = proxy.map { " through the proxy \(Proxy.authority($0.host, $0.port))" } ?? ""
    return .connect(ConnectError(target: Proxy.authority(host, port) + route, reason: reason, cause: cause))
  }

  private func pass(
    _ proxy: Proxy, on channel: any Channel, _ promise: EventLoopPromise<any ClientConnection>
  ) throws {
    let pipeline = channel.pipeline.syncOperations
    if proxy.scheme == .https {
      // As in Go, the CAs that are trusted for the server are those for the proxy.
      let tls = try options.tls ?? TLSClientContext(trust: .system)
      try pipeline.addHandler(TLSHandler(client: tls, host: proxy.host, onlyHTTP1: true))
    }
    guard secure || proxy.scheme == .socks5 else {
      return negotiate(on: channel, forwardProxy: proxy, promise)
    }
    let handler = ProxyHandler(ProxyHandshake(proxy, host: host, port: port)) { reason in
      if let reason { return promise.fail(failure(reason, proxy)) }
      negotiate(on: channel, forwardProxy: nil, promise)
    }
    try pipeline.addHandler(handler)
  }

  private func negotiate(
    on channel: any Channel, forwardProxy: Proxy?, _ promise: EventLoopPromise<any ClientConnection>
  ) {
    do {
      let pipeline = channel.pipeline.syncOperations
      let chooser = ClientChooser(self, forwardProxy: forwardProxy, promise: promise)
      try pipeline.addHandler(chooser)
      if secure, let tls = options.tls {
        try pipeline.addHandler(
          TLSHandler(client: tls, host: host, onlyHTTP1: options.onlyHTTP1), position: .before(chooser))
      }
    } catch {
      promise.fail(WebError.wrapping(error))
    }
  }
}

/// Carries out a `ProxyHandshake`, and then leaves the pipeline.
private final class ProxyHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private var handshake: ProxyHandshake
  private var done: ((_ failure: String?) -> Void)?

  init(_ handshake: ProxyHandshake, done: @escaping (_ failure: String?) -> Void) {
    self.handshake = handshake
    self.done = done
  }

  func handlerAdded(context: ChannelHandlerContext) { perform(handshake.opening, context) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = Array(buffer: unwrapInboundIn(data))
    perform(handshake.receive(bytes), context)
  }

  func channelInactive(context: ChannelHandlerContext) {
    perform(.failed("it closed the connection"), context)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    perform(.failed(SocketErrorText.of(error)), context)
  }

  private func perform(_ step: ProxyHandshake.Step, _ context: ChannelHandlerContext) {
    switch step {
    case .wait: break
    case .send(let bytes): context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
    case .failed(let reason): done.take()?(reason)
    case .established:
      context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
      done.take()?(nil)
    }
  }
}

/// Finds out what the server speaks, and gives its place to the handler for that.
private final class ClientChooser: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private let dialer: Dialer
  private let startedAt = NIODeadline.now()
  private let forwardProxy: Proxy?
  private let promise: EventLoopPromise<any ClientConnection>

  init(_ dialer: Dialer, forwardProxy: Proxy?, promise: EventLoopPromise<any ClientConnection>) {
    self.dialer = dialer
    self.forwardProxy = forwardProxy
    self.promise = promise
  }

  func handlerAdded(context: ChannelHandlerContext) {
    if !dialer.secure { choose(context, isHTTP2: false) }
  }

  func channelInactive(context: ChannelHandlerContext) {
    promise.fail(WebError.disconnected)
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    promise.fail(WebError.wrapping(error))
    context.close(promise: nil)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if let found = event as? TLSEstablished {
      choose(context, isHTTP2: found.applicationProtocol == "h2")
    } else {
      context.fireUserInboundEventTriggered(event)
    }
  }

  private func choose(_ context: ChannelHandlerContext, isHTTP2: Bool) {
    do {
      let pipeline = context.pipeline.syncOperations
      if isHTTP2 {
        let connection = HTTP2ClientHandler(
          loop: context.eventLoop, options: dialer.options, handshakeTime: .now() - startedAt, ready: promise)
        try pipeline.addHandler(connection, position: .after(self))
      } else {
        let connection = HTTP1ClientHandler(
          loop: context.eventLoop, forwardProxy: forwardProxy, onIdle: dialer.onIdle)
        try pipeline.addHandler(connection, position: .after(self))
        promise.succeed(connection)
      }
      pipeline.removeHandler(context: context, promise: nil)
    } catch {
      promise.fail(error)
      context.close(promise: nil)
    }
  }
}
