internal import Host
package import NIOCore
internal import NIOPosix
internal import Sockets
internal import Synchronization
package import TLS

/// How a server reaches its connections, each on its own loop.
enum WebDrain: Sendable {
  /// What was asked is answered, and then the connection closes.
  case announce
  /// The same from a server that goes on, and so can wait longer for a handshake.
  case release
  case closeNow
}

/// A listening socket that serves HTTP/1.1 and HTTP/2, with TLS or without.
package struct WebServer: Sendable {
  package typealias Handler = @Sendable (WebRequest) async -> WebResponse

  package struct Limits: Sendable {
    /// Of a request's header, with its first line.
    package var maxHeaderBytes = 1 << 20
    package var maxConcurrentStreams: UInt32 = 1000
    /// How long a connection may go without a request, or without taking any of a complete response.
    package var idleTimeout: TimeAmount = .seconds(90)
    /// How long the head of a request may take, and how long a new connection may wait before its first.
    package var headerTimeout: TimeAmount = .seconds(32)
    /// How long the TLS handshake may take, and then the HTTP/2 preface.
    package var handshakeTimeout: TimeAmount = .seconds(10)
    /// Bytes in the socket's queue above which writers wait.
    package var socketOutboundBytes = 256 << 10
    /// The other descriptors are left for files, and for connections to the store and to kubelets.
    package var maxConnections = max(8, min((FileLimit.current - 64) / 4 * 3, 16_384))
    /// Called at most once a minute while connections arrive at `maxConnections`.
    package var onConnectionLimit: @Sendable () -> Void = {}
    /// What connections may buffer before ``WebRequest/trustConnection()``. Above it, they are closed.
    package var untrustedBytes = (perConnection: 8 << 20, total: 32 << 20)
    /// What trusted connections may buffer. Above it, a GET with a large response gets 429 instead.
    package var trustedBytes = (perConnection: 64 << 20, total: 1 << 30)

    package init() {}
  }

  private let socket: any Channel
  private let connections: OpenConnections
  package let address: SocketAddress

  package var port: Int { address.port ?? 0 }
  package var connectionCount: Int { connections.count }

  /// Listens on `host:port` (port 0: any free one). `handler` runs as a task on its connection's loop, and is
  /// cancelled when the client goes away.
  package static func start(
    host: String, port: Int, group: any EventLoopGroup, tls: TLSServerContext?, limits: Limits = Limits(),
    handler: @escaping Handler
  ) async throws -> WebServer {
    try await start(
      host: host, port: port, group: group, tls: tls, limits: limits, proxyKey: nil, handler: handler)
  }

  /// With `proxyKey`, a request has the address that an authentic `ProxyHeader` gives for its connection.
  package static func start(
    host: String, port: Int, group: any EventLoopGroup, tls: TLSServerContext?, limits: Limits,
    proxyKey: (@Sendable () -> ProxyHeader.Key)?, handler: @escaping Handler
  ) async throws -> WebServer {
    let connections = OpenConnections()
    let connectionLimit = ConnectionLimit(maximum: limits.maxConnections, onFull: limits.onConnectionLimit)
    let budget = BufferBudget(limits)
    let socket = try await ServerBootstrap(group: group)
      .limitingConnections(to: connectionLimit)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.backlog, value: 1024)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .withTCPKeepalive()
      // A channel keeps one receive buffer for each read of a turn, for as long as it lives.
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(
        .recvAllocator, value: AdaptiveRecvByteBufferAllocator(minimum: 2048, initial: 8192, maximum: 32_768)
      )
      .childChannelOption(
        .writeBufferWaterMark,
        value: .init(low: limits.socketOutboundBytes / 4, high: limits.socketOutboundBytes)
      )
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let pipeline = channel.pipeline.syncOperations
          let (drain, key) = (ConnectionDrain(), ObjectIdentifier(channel))
          if let proxyKey { try pipeline.addHandler(ProxyHeaderReader(key: proxyKey)) }
          if let tls {
            try pipeline.addHandler(ConnectionTokenReader { connections.name(key, by: $0) })
            try pipeline.addHandler(TLSHandler(server: tls))
          }
          try pipeline.addHandler(
            ProtocolChooser(
              secure: tls != nil, budget: budget, slot: connectionLimit.slot(of: channel),
              executor: connections.executor(channel.eventLoop), handler: drain.tracking(handler)))
          connections.add(channel, drain)
        }
      }
      .bind(host: host, port: port)
      .flatMapErrorThrowing { throw BindError($0, host: host, port: port) }.get()
    guard let address = socket.localAddress else {
      throw WebError.connect(ConnectError(reason: "the socket has no address"))
    }
    return WebServer(socket: socket, connections: connections, address: address)
  }

  /// Takes no new connections; those that are open go on.
  package func stopAccepting() async {
    try? await socket.close().get()
  }

  /// Drains the connection with this `ConnectionToken`. Returns whether a request on it waits for its response, or
  /// nil if there is no such connection. It does not block.
  package func drainConnection(_ token: UInt64) -> Bool? {
    guard let connection = connections[token] else { return nil }
    connection.drain.begin(on: connection.channel)
    return connection.drain.isBusy
  }

  /// Drains the connections that are open now, and goes on accepting. They take turns for up to a second, so that
  /// their clients do not all reach the next server at once.
  package func drainConnections() {
    let open = connections.all
    for (index, connection) in open.enumerated() {
      let delay = TimeAmount.milliseconds(Int64(index * 1000 / max(open.count, 1000)))
      connection.channel.eventLoop.scheduleTask(in: delay) { connection.drain.begin(on: connection.channel) }
    }
  }

  /// Tells each client to go away; each connection closes when its requests are answered, and at the deadline
  /// what is left of them. Returns when all are closed.
  /// - afterNotice: ends what would last; its clients know by then that they should go on elsewhere.
  package func drain(deadline: NIODeadline, afterNotice: () -> Void = {}) async {
    await stopAccepting()
    let open = connections.stop()
    for channel in open { channel.pipeline.fireUserInboundEventTriggered(WebDrain.announce) }
    afterNotice()
    let timer = socket.eventLoop.scheduleTask(deadline: deadline) {
      for channel in open { channel.pipeline.fireUserInboundEventTriggered(WebDrain.closeNow) }
    }
    for channel in open { try? await channel.closeFuture.get() }
    timer.cancel()
  }
}

/// The open connections of a server, which its loops add to and its end takes.
private final class OpenConnections: Sendable {
  struct Connection {
    var channel: any Channel
    var drain: ConnectionDrain
    var token: UInt64?
  }

  private struct State {
    var channels: [ObjectIdentifier: Connection] = [:]
    var tokens: [UInt64: ObjectIdentifier] = [:]
    var executors: [ObjectIdentifier: LoopTaskExecutor] = [:]
    var isStopped = false
  }

  /// Invariant: `tokens` has exactly the tokens of `channels`.
  private let state = Mutex(State())

  var count: Int { state.withLock { $0.channels.count } }
  var all: [Connection] { state.withLock { Array($0.channels.values) } }

  subscript(token: UInt64) -> Connection? {
    state.withLock { state in state.tokens[token].flatMap { state.channels[$0] } }
  }

  /// A client chooses its token, so it must not take that of another connection.
  func name(_ key: ObjectIdentifier, by token: UInt64) {
    state.withLock { state in
      guard state.channels[key] != nil, state.tokens[token] == nil else { return }
      state.channels[key]?.token = token
      state.tokens[token] = key
    }
  }

  func executor(_ loop: any EventLoop) -> LoopTaskExecutor {
    state.withLock { state in
      if let known = state.executors[ObjectIdentifier(loop)] { return known }
      let made = LoopTaskExecutor(loop)
      state.executors[ObjectIdentifier(loop)] = made
      return made
    }
  }

  /// A channel that comes after `stop` is closed.
  func add(_ channel: any Channel, _ drain: ConnectionDrain) {
    let key = ObjectIdentifier(channel)
    let isStopped = state.withLock { state in
      if !state.isStopped { state.channels[key] = Connection(channel: channel, drain: drain) }
      return state.isStopped
    }
    guard !isStopped else { return channel.close(promise: nil) }
    channel.closeFuture.whenComplete { _ in
      self.state.withLock { state in
        if let token = state.channels.removeValue(forKey: key)?.token { state.tokens[token] = nil }
      }
    }
  }

  func stop() -> [any Channel] {
    state.withLock { state in
      state.isStopped = true
      return state.channels.values.map(\.channel)
    }
  }
}
