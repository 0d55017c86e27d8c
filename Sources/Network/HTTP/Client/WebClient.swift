package import NIOCore
internal import NIOPosix
internal import Synchronization
package import TLS

package struct WebClientRequest: Sendable {
  package var method: String
  /// A name or an address, without brackets.
  package var host: String
  package var port: Int
  package var secure: Bool
  /// Percent-encoded, with its query.
  package var path: String
  package var headers: WebHeaders
  package var body: [UInt8]
  /// Until the head of the response, including the time to connect.
  package var timeout: TimeAmount?
  var isUpgrade = false

  package init(
    method: String = "GET", host: String, port: Int, secure: Bool = true, path: String,
    headers: WebHeaders = WebHeaders(), body: [UInt8] = [], timeout: TimeAmount? = nil
  ) {
    self.method = method
    self.host = host
    self.port = port
    self.secure = secure
    self.path = path
    self.headers = headers
    self.body = body
    self.timeout = timeout
  }

  var authority: String {
    let name = host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host
    return port == (secure ? 443 : 80) ? name : "\(name):\(port)"
  }
}

package struct WebClientResponse: Sendable {
  package let status: Int
  package let headers: WebHeaders
  /// Letting go of it before its end breaks the answer off.
  package let body: WebBody
  let tunnel: WebTunnel?
}

/// Sends requests, over connections that it keeps: one of HTTP/2 per host, or as many of HTTP/1.1 as there
/// are requests at a time.
package final class WebClient: Sendable {
  package struct Options: Sendable {
    /// nil: only plain HTTP.
    package var tls: TLSClientContext?
    package var connectTimeout: TimeAmount = .seconds(30)
    /// Idle connections of HTTP/1.1 that are kept, per host.
    package var maxIdlePerHost = 25
    /// An HTTP/2 connection that is silent for this long is pinged, and given up after twice as long.
    package var pingAfter: TimeAmount = .seconds(30)

    package init(tls: TLSClientContext? = nil) {
      self.tls = tls
    }
  }

  private struct Host {
    var http2: HTTP2ClientHandler?
    var idle: [HTTP1ClientHandler] = []
    var connecting: EventLoopFuture<any ClientConnection>?
    /// Known to speak HTTP/1.1: each request connects for itself.
    var speaksHTTP1 = false
  }

  private let group: any EventLoopGroup
  private let options: Options
  private let hosts = Mutex<[String: Host]>([:])

  package init(group: any EventLoopGroup, options: Options) {
    self.group = group
    self.options = options
  }

  /// The answer's head; its body is read from it. Throws `WebError`, and cancels with the task.
  package func send(_ request: WebClientRequest) async throws -> WebClientResponse {
    let deadline = request.timeout.map { NIODeadline.now() + $0 }
    var tries = 0
    while true {
      let (connection, isReused) = try await connection(for: request, deadline: deadline)
      let outcome = await attempt(request, connection, deadline: deadline)
      switch outcome.result {
      case .success(let response): return response
      case .failure(let error):
        tries += 1
        // A kept connection that its server closed meanwhile is no failure of the request.
        let isStale =
          isReused && error as? WebError == .disconnected && ["GET", "HEAD"].contains(request.method)
        guard outcome.isUnprocessed || isStale, tries < 4, !Task.isCancelled else { throw error }
      }
    }
  }

  /// An upgrade by HTTP/1.1 (RFC 9110 §7.8): `request` has its Connection and Upgrade fields. Where the
  /// server
  /// says something other than 101, that is the response, and there is no tunnel.
  package func tunnel(
    _ request: WebClientRequest
  ) async throws -> (response: WebClientResponse, tunnel: WebTunnel?) {
    var request = request
    request.isUpgrade = true
    let deadline = request.timeout.map { NIODeadline.now() + $0 }
    let connection = try await Self.wait(for: connect(request, onlyHTTP1: true), deadline: deadline) {
      $0.close()
    }
    let outcome = await attempt(request, connection, deadline: deadline)
    let response = try outcome.result.get()
    return (response, response.tunnel)
  }

  /// Closes what is kept; requests that are under way on HTTP/1.1 go on.
  package func close() {
    for connection in takeConnections() { connection.loop.run { connection.close() } }
  }

  /// Closes what is kept, but lets all requests that are under way go on.
  package func closeWhenIdle() {
    for connection in takeConnections() {
      connection.loop.run {
        if let shared = connection as? HTTP2ClientHandler {
          shared.closeWhenIdle()
        } else {
          connection.close()
        }
      }
    }
  }

  private func takeConnections() -> [any ClientConnection] {
    hosts.withLock { hosts in
      defer { hosts = [:] }
      return hosts.values.flatMap { host -> [any ClientConnection] in
        host.idle + (host.http2.map { [$0] } ?? [])
      }
    }
  }

  private func attempt(
    _ request: WebClientRequest, _ connection: any ClientConnection, deadline: NIODeadline?
  ) async -> (result: Result<WebClientResponse, any Error>, isUnprocessed: Bool) {
    let started = Mutex<(exchange: ClientExchange?, isCancelled: Bool)>((nil, false))
    do {
      let response = try await withTaskCancellationHandler {
        try await withCheckedThrowingContinuation { continuation in
          let exchange = ClientExchange(
            loop: connection.loop, request: request, deadline: deadline, continuation)
          let isCancelled = started.withLock { state in
            state.exchange = exchange
            return state.isCancelled
          }
          connection.loop.run {
            if isCancelled { exchange.fail(CancellationError()) } else { connection.start(exchange) }
          }
        }
      } onCancel: {
        let exchange = started.withLock { state in
          state.isCancelled = true
          return state.exchange
        }
        if let exchange { connection.loop.execute { exchange.cancel(CancellationError()) } }
      }
      return (.success(response), false)
    } catch {
      let isUnprocessed = started.withLock { $0.exchange?.isUnprocessed ?? false }
      return (.failure(error), isUnprocessed)
    }
  }

  // MARK: Connections

  private func key(_ request: WebClientRequest) -> String {
    "\(request.secure ? "s" : "p")|\(request.host)|\(request.port)"
  }

  private func connection(
    for request: WebClientRequest, deadline: NIODeadline?
  ) async throws -> (connection: any ClientConnection, isReused: Bool) {
    let key = key(request)
    while true {
      let kept = hosts.withLock { hosts -> (any ClientConnection)? in
        if let shared = hosts[key]?.http2 { return shared }
        return hosts[key]?.idle.popLast()
      }
      if let kept {
        let isUsable =
          kept.loop.inEventLoop ? kept.isUsable : try await kept.loop.submit { kept.isUsable }.get()
        if isUsable { return (kept, true) }
        forget(kept, key)
        continue
      }
      let (future, isOwn) = hosts.withLock { hosts -> (EventLoopFuture<any ClientConnection>, Bool) in
        if let connecting = hosts[key]?.connecting { return (connecting, false) }
        let future = connect(request, onlyHTTP1: false)
        if request.secure, hosts[key]?.speaksHTTP1 != true {
          hosts[key, default: Host()].connecting = future
        }
        return (future, true)
      }
      // The attempt outlives a request that gives up on it, because other requests may wait for it.
      let settled = isOwn ? future.always { self.settle($0, key) } : future
      let made = try await Self.wait(for: settled, deadline: deadline) { unused in
        if isOwn, let unused = unused as? HTTP1ClientHandler { self.release(unused, key) }
      }
      if isOwn || made.isHTTP2 { return (made, false) }
      // The one that it was made for has it.
      await Task.yield()
    }
  }

  /// Waits for a connection until the deadline passes or the task is cancelled. A connection that comes too
  /// late goes to `onUnused`, on its event loop.
  private static func wait(
    for future: EventLoopFuture<any ClientConnection>, deadline: NIODeadline?,
    onUnused: @escaping @Sendable (any ClientConnection) -> Void
  ) async throws -> any ClientConnection {
    let promise = future.eventLoop.makePromise(of: (any ClientConnection).self)
    future.cascade(to: promise)
    let timer = deadline.map {
      future.eventLoop.scheduleTask(deadline: $0) { promise.fail(WebError.timeout) }
    }
    defer { timer?.cancel() }
    do {
      return try await withTaskCancellationHandler {
        try await promise.futureResult.get()
      } onCancel: {
        promise.fail(CancellationError())
      }
    } catch {
      future.whenSuccess(onUnused)
      throw error
    }
  }

  /// Records the outcome of an attempt to connect.
  private func settle(_ result: Result<any ClientConnection, any Error>, _ key: String) {
    hosts.withLock { hosts in
      hosts[key]?.connecting = nil
      guard case .success(let made) = result else { return }
      if let http2 = made as? HTTP2ClientHandler {
        hosts[key, default: Host()].http2 = http2
      } else {
        hosts[key, default: Host()].speaksHTTP1 = true
      }
    }
  }

  private func forget(_ connection: any ClientConnection, _ key: String) {
    hosts.withLock { hosts in
      if let known = hosts[key]?.http2, known === connection { hosts[key]?.http2 = nil }
    }
  }

  private func release(_ connection: HTTP1ClientHandler, _ key: String) {
    let isKept = hosts.withLock { hosts in
      guard hosts[key, default: Host()].idle.count < options.maxIdlePerHost else { return false }
      hosts[key, default: Host()].idle.append(connection)
      return true
    }
    if !isKept { connection.close() }
  }

  private func connect(
    _ request: WebClientRequest, onlyHTTP1: Bool
  ) -> EventLoopFuture<any ClientConnection> {
    let loop = group.next()
    let promise = loop.makePromise(of: (any ClientConnection).self)
    let key = key(request)
    if request.secure, options.tls == nil {
      promise.fail(WebError.tls("this client has no TLS configuration"))
      return promise.futureResult
    }
    let tls = request.secure ? options.tls : nil
    let timer = loop.scheduleTask(in: options.connectTimeout) { promise.fail(WebError.timeout) }
    promise.futureResult.whenComplete { _ in timer.cancel() }
    ClientBootstrap(group: loop)
      .connectTimeout(options.connectTimeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.socketOption(.so_keepalive), value: 1)
      .connect(host: request.host, port: request.port)
      .whenComplete { [self] result in
        switch result {
        case .success(let channel):
          promise.futureResult.whenFailure { _ in channel.close(promise: nil) }
          // Not in a channel initializer, which also runs for the addresses of a name that fail.
          do {
            let pipeline = channel.pipeline.syncOperations
            let chooser = ClientChooser(secure: tls != nil, pingAfter: options.pingAfter, promise: promise) {
              [weak self] connection in
              guard let self, !onlyHTTP1 else { return connection.close() }
              self.release(connection, key)
            }
            try pipeline.addHandler(chooser)
            if let tls {
              try pipeline.addHandler(
                TLSHandler(client: tls, host: request.host, onlyHTTP1: onlyHTTP1), position: .first)
            }
          } catch {
            promise.fail(WebError.wrapping(error))
          }
        case .failure(let error):
          promise.fail(WebError.connect("\(request.authority): \(error)"))
        }
      }
    return promise.futureResult
  }
}

/// Finds out what the server speaks, and gives its place to the handler for that.
private final class ClientChooser: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private let secure: Bool
  private let pingAfter: TimeAmount
  private let promise: EventLoopPromise<any ClientConnection>
  private let onIdle: @Sendable (HTTP1ClientHandler) -> Void

  init(
    secure: Bool, pingAfter: TimeAmount, promise: EventLoopPromise<any ClientConnection>,
    onIdle: @escaping @Sendable (HTTP1ClientHandler) -> Void
  ) {
    self.secure = secure
    self.pingAfter = pingAfter
    self.promise = promise
    self.onIdle = onIdle
  }

  func handlerAdded(context: ChannelHandlerContext) {
    if !secure { choose(context, isHTTP2: false) }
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
        let connection = HTTP2ClientHandler(loop: context.eventLoop, pingAfter: pingAfter)
        try pipeline.addHandler(connection, position: .after(self))
        promise.succeed(connection)
      } else {
        let connection = HTTP1ClientHandler(loop: context.eventLoop, onIdle: onIdle)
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
