package import NIOCore
internal import Primitives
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
  /// Requests share connections only with those of the same partition.
  package var partition = 0
  /// Added to the client's `connectTimeout` for what follows TCP's handshake, if this request opens a connection.
  package var extraHandshakeTime = TimeAmount.zero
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

  /// Whether it may be sent again although the server may have received it (RFC 9110 §9.2.1).
  var isSafe: Bool { ["GET", "HEAD", "OPTIONS", "TRACE"].contains(method) }

  var authority: String {
    let name = HostText.bracketed(host)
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

/// Sends requests over connections that it keeps. No request waits for another to end: if a host's connections are
/// all busy (HTTP/1.1) or at the server's stream limit (HTTP/2), one more is opened.
package final class WebClient: Sendable {
  package struct Options: Sendable {
    /// nil: only plain HTTP.
    package var tls: TLSClientContext?
    package var connectTimeout: TimeAmount = .seconds(30)
    /// Idle connections of HTTP/1.1 that are kept, per host.
    package var maxIdlePerHost = 25
    /// An HTTP/2 connection that is silent for this long is pinged, and given up after twice as long. It is at least
    /// twice the connection's round trip.
    package var pingAfter: TimeAmount = .seconds(30)
    /// A connection is closed after this long without a request.
    package var idleTimeout: TimeAmount = .seconds(90)
    package var onlyHTTP1 = false
    package var proxies = ProxySettings.direct

    package init(tls: TLSClientContext? = nil) {
      self.tls = tls
    }
  }

  private struct Host {
    var http2: [HTTP2ClientHandler] = []
    /// They take no more requests, as after a GOAWAY, but still have some.
    var draining: [HTTP2ClientHandler] = []
    var idle: [HTTP1ClientHandler] = []
    var connecting: EventLoopPromise<any ClientConnection>?
    /// Known to speak HTTP/1.1: each request connects for itself.
    var speaksHTTP1 = false
  }

  private enum Candidate {
    case kept(any ClientConnection)
    case connecting(EventLoopFuture<any ClientConnection>, isOwn: Bool)
  }

  private let group: any EventLoopGroup
  private let options: Options
  private let hosts = Mutex<[String: Host]>([:])
  /// The servers that are avoided, by the prefix of their keys, and until when they get no request.
  private let abandoned = Mutex<[String: NIODeadline]>([:])

  package init(group: any EventLoopGroup, options: Options) {
    self.group = group
    self.options = options
  }

  /// The answer's head; its body is read from it. Throws `WebError`, and cancels with the task.
  package func send(_ request: WebClientRequest) async throws -> WebClientResponse {
    var wasSent = false
    return try await send(request, wasSent: &wasSent)
  }

  /// After an error, `wasSent` says whether the server may have processed the request.
  package func send(_ request: WebClientRequest, wasSent: inout Bool) async throws -> WebClientResponse {
    wasSent = false
    let deadline = request.timeout.map { NIODeadline.now() + $0 }
    var tries = 0
    while true {
      let (connection, isReused) = try await connection(for: request, deadline: deadline)
      let outcome = await attempt(request, connection, deadline: deadline)
      wasSent = wasSent || !outcome.isUnprocessed
      switch outcome.result {
      case .success(let response): return response
      case .failure(let error):
        tries += 1
        // A kept connection that its server closed meanwhile is no failure of the request.
        let isStale = isReused && error as? WebError == .disconnected
        // After a reboot of the server, the other idle connections are dead too.
        if isStale { closeIdleConnections(key(request)) }
        guard outcome.isUnprocessed || (isStale && request.isSafe), tries < 4, !Task.isCancelled else {
          throw error
        }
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
    let connection = try await Self.wait(for: connect(request), deadline: deadline) {
      $0.close()
    }
    let outcome = await attempt(request, connection, deadline: deadline)
    let response = try outcome.result.get()
    return (response, response.tunnel)
  }

  /// Opens a new connection to the request's server, within its timeout, and closes it without sending the request.
  package func checkConnection(for request: WebClientRequest) async throws {
    let deadline = request.timeout.map { NIODeadline.now() + $0 }
    let connection = try await Self.wait(for: connect(request), deadline: deadline) { $0.close() }
    connection.loop.run { connection.close() }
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

  /// Fails those requests to a silent server that can be repeated elsewhere: safe ones, and those that are not sent
  /// yet. The others go on, as do all on HTTP/1.1. New ones fail for a moment, because they may have chosen the
  /// server just before.
  package func avoid(host: String, port: Int) {
    let prefix = Self.keyPrefix(host: host, port: port)
    abandoned.withLock { $0[prefix] = .now() + .milliseconds(500) }
    for entry in hosts.withLock({ $0.filter { $0.key.hasPrefix(prefix) }.values }) {
      entry.connecting?.fail(Self.abandonedError(host: host, port: port))
      for connection in entry.http2 + entry.draining {
        connection.loop.run { connection.cancelRepeatable(WebError.serverAbandoned) }
      }
    }
  }

  /// As `avoid`, and also closes the server's connections, which fails the writes under way on HTTP/2.
  package func abandon(host: String, port: Int) {
    avoid(host: host, port: port)
    let prefix = Self.keyPrefix(host: host, port: port)
    let taken = hosts.withLock { hosts in
      hosts.keys.filter { $0.hasPrefix(prefix) }.compactMap { hosts.removeValue(forKey: $0) }
    }
    for entry in taken {
      for connection in entry.idle { connection.loop.run { connection.close() } }
      for connection in entry.http2 + entry.draining {
        connection.loop.run { connection.abort(WebError.serverAbandoned) }
      }
    }
  }

  private func checkNotAvoided(_ request: WebClientRequest) throws(WebError) {
    let (host, port) = (request.host, request.port)
    let until = abandoned.withLock { $0.isEmpty ? nil : $0[Self.keyPrefix(host: host, port: port)] }
    if let until, until > .now() { throw Self.abandonedError(host: host, port: port) }
  }

  private static func abandonedError(host: String, port: Int) -> WebError {
    .connect(ConnectError(target: "\(host):\(port)", reason: "the server has stopped responding"))
  }

  private func takeConnections() -> [any ClientConnection] {
    hosts.withLock { hosts in
      defer { hosts = [:] }
      return hosts.values.flatMap { host -> [any ClientConnection] in
        host.idle + (host.http2 + host.draining)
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
            if isCancelled { exchange.fail(CancellationError()) }
            connection.start(exchange)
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
    Self.keyPrefix(host: request.host, port: request.port)
      + "\(request.secure ? "s" : "p")\(request.partition)"
  }

  private static func keyPrefix(host: String, port: Int) -> String { "\(host)|\(port)|" }

  /// Returns a connection on which a place is reserved, or a new one that has failed already.
  private func connection(
    for request: WebClientRequest, deadline: NIODeadline?
  ) async throws -> (connection: any ClientConnection, isReused: Bool) {
    let key = key(request)
    var full: Set<ObjectIdentifier> = []
    var mayShare = request.secure && !options.onlyHTTP1
    while true {
      try checkNotAvoided(request)
      switch candidate(for: request, key, except: full, mayShare: mayShare) {
      case .kept(let kept):
        switch try await Self.reserve(kept) {
        case .reserved: return (kept, true)
        case .full: full.insert(ObjectIdentifier(kept))
        case .draining: setAside(kept, key)
        case .closed: forget(kept, key)
        }
      case .connecting(let future, let isOwn):
        // The attempt outlives a request that gives up on it, because other requests may wait for it.
        let settled = isOwn ? future.always { self.settle($0, key) } : future
        let made = try await Self.wait(for: settled, deadline: deadline) { unused in
          if isOwn, let unused = unused as? HTTP1ClientHandler { self.release(unused, key) }
        }
        if isOwn || made.isHTTP2, try await Self.reserve(made) != .full { return (made, false) }
        mayShare = made.isHTTP2
        full = []
      }
    }
  }

  private func candidate(
    for request: WebClientRequest, _ key: String, except full: Set<ObjectIdentifier>, mayShare: Bool
  ) -> Candidate {
    hosts.withLock { hosts -> Candidate in
      if let shared = hosts[key]?.http2.first(where: { !full.contains(ObjectIdentifier($0)) }) {
        return .kept(shared)
      }
      if let idle = hosts[key]?.idle.popLast() { return .kept(idle) }
      if mayShare, let connecting = hosts[key]?.connecting {
        return .connecting(connecting.futureResult, isOwn: false)
      }
      let future = connect(request)
      guard mayShare, hosts[key]?.speaksHTTP1 != true else { return .connecting(future, isOwn: true) }
      // `avoid` may fail the promise first. Nobody takes the connection then.
      let promise = future.eventLoop.makePromise(of: (any ClientConnection).self)
      future.cascade(to: promise)
      promise.futureResult.whenFailure { _ in future.whenSuccess { $0.close() } }
      hosts[key, default: Host()].connecting = promise
      return .connecting(promise.futureResult, isOwn: true)
    }
  }

  private static func reserve(_ connection: any ClientConnection) async throws -> Reservation {
    if connection.loop.inEventLoop { return connection.reserve() }
    return try await connection.loop.submit { connection.reserve() }.get()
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
      guard case .success(let made) = result else { return Self.prune(&hosts, key) }
      hosts[key, default: Host()].speaksHTTP1 = !made.isHTTP2
      if let http2 = made as? HTTP2ClientHandler { hosts[key]?.http2.append(http2) }
    }
  }

  private func setAside(_ connection: any ClientConnection, _ key: String) {
    hosts.withLock { hosts in
      guard var host = hosts[key], let index = host.http2.firstIndex(where: { $0 === connection }) else {
        return
      }
      host.draining.append(host.http2.remove(at: index))
      hosts[key] = host
    }
  }

  private func forget(_ connection: any ClientConnection, _ key: String) {
    hosts.withLock { hosts in
      hosts[key]?.http2.removeAll { $0 === connection }
      hosts[key]?.draining.removeAll { $0 === connection }
      hosts[key]?.idle.removeAll { $0 === connection }
      Self.prune(&hosts, key)
    }
  }

  /// Hosts are often pods, which come and go.
  private static func prune(_ hosts: inout [String: Host], _ key: String) {
    if let host = hosts[key], host.http2.isEmpty, host.draining.isEmpty, host.idle.isEmpty,
      host.connecting == nil
    {
      hosts[key] = nil
    }
  }

  private func closeIdleConnections(_ key: String) {
    while let idle = hosts.withLock({ $0[key]?.idle.popLast() }) { idle.loop.run { idle.close() } }
  }

  private func release(_ connection: HTTP1ClientHandler, _ key: String) {
    let isKept = hosts.withLock { hosts in
      guard hosts[key, default: Host()].idle.count < options.maxIdlePerHost else { return false }
      hosts[key, default: Host()].idle.append(connection)
      return true
    }
    if isKept { connection.close(ifIdleFor: options.idleTimeout) } else { connection.close() }
  }

  private func connect(_ request: WebClientRequest) -> EventLoopFuture<any ClientConnection> {
    let (key, isUpgrade) = (key(request), request.isUpgrade)
    var options = options
    if isUpgrade { options.onlyHTTP1 = true }
    let dialer = Dialer(
      host: request.host, port: request.port, secure: request.secure, options: options,
      extraHandshakeTime: request.extraHandshakeTime,
      onIdle: { [weak self] connection in
        guard let self, !isUpgrade else { return connection.close() }
        self.release(connection, key)
      }, onClose: { [weak self] in self?.forget($0, key) })
    return dialer.connect(on: group.next())
  }
}
