package import FailureDetection
internal import Glibc
internal import HTTP
internal import Host
package import NIOCore
internal import NIOPosix
internal import Netlink
internal import Sockets
internal import Synchronization
internal import TLS
internal import Timing

/// An address behind which several API servers stand: connections are carried as they are, so TLS reaches
/// from client to server. A connection goes to a server that is ready; when one falls silent its connections
/// are reset, and their clients come back to another.
package final class LoadBalancer: Sendable {
  package struct Server: Sendable, Hashable {
    package var host: String
    package var port: Int

    package init(host: String, port: Int) {
      self.host = host
      self.port = port
    }
  }

  package struct Limits: Sendable {
    /// Each client takes two descriptors.
    package var maxConnections = max(8, min((FileLimit.current - 64) / 2, 65_536))
    /// Called at most once a minute while connections arrive at `maxConnections`.
    package var onConnectionLimit: @Sendable () -> Void = {}
    /// How long a new connection may take until both sides have sent something. Later timeouts are the API
    /// server's, because only it can read the connection.
    package var handshakeTimeout: TimeAmount = .seconds(10)

    package init() {}
  }

  private struct Upstream {
    var channel: any Channel
    /// Nil while the connection is being opened.
    var client: (any Channel)?
  }

  private struct State {
    /// By their index in the pool. It only grows, so an index keeps its meaning.
    var servers: [Server]
    var pool: ServerPool
    /// To each server, including those that are still being opened.
    var connections: [Int: [ObjectIdentifier: Upstream]] = [:]
    /// How often each server's connections have been closed.
    var evictions: [Int: Int] = [:]
    var drain: RelayHandler.Drain?
    var clients: [ObjectIdentifier: any Channel] = [:]
    var observer: (@Sendable (SocketAddress, _ isOpen: Bool) -> Void)?
  }

  /// `IP_FREEBIND`, for both families.
  private static let freeBind = NIOBSDSocket.Option(rawValue: 15)
  private static let connectTimeout: TimeAmount = .seconds(2)
  /// A client repeats its SYN after one second and after three, and the second time it should be served.
  private static let drainTimeout = Duration.milliseconds(2500)
  private static let probeTimeout: TimeAmount = .seconds(2)
  private static let probeInterval: TimeAmount = .seconds(1)

  private let group: any EventLoopGroup
  private let handshakeTimeout: TimeAmount
  private let connectionLimit: ConnectionLimit
  /// Invariant: the pool counts the open ones of `connections`.
  private let state: Mutex<State>

  private init(_ servers: [Server], _ group: any EventLoopGroup, _ limits: Limits) {
    handshakeTimeout = limits.handshakeTimeout
    connectionLimit = ConnectionLimit(maximum: limits.maxConnections, onFull: limits.onConnectionLimit)
    self.group = group
    state = Mutex(State(servers: servers, pool: ServerPool(count: servers.count)))
  }

  /// Listens, and returns what serves until its channel is closed. With `isFloating` the machine need not
  /// have the address yet.
  package static func start(
    host: String, port: Int, servers: [Server], group: any EventLoopGroup, limits: Limits = Limits(),
    isFloating: Bool = false
  ) async throws -> (balancer: LoadBalancer, socket: any Channel) {
    let balancer = LoadBalancer(servers, group, limits)
    var bootstrap = ServerBootstrap(group: group)
    if isFloating { bootstrap = bootstrap.serverChannelOption(.ipOption(freeBind), value: 1) }
    let socket =
      try await bootstrap
      .limitingConnections(to: balancer.connectionLimit)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.backlog, value: 1024)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .withTCPKeepalive()
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelInitializer { client in
        balancer.admit(client)
        balancer.carry(client, tried: [])
        return client.eventLoop.makeSucceededVoidFuture()
      }
      .bind(host: host, port: port)
      .flatMapErrorThrowing { throw BindError($0, host: host, port: port) }.get()
    return (balancer, socket)
  }

  package var hasReadyServer: Bool { state.withLock { $0.pool.hasHealthyServer } }

  /// New connections go to these, of which there must be one. No connection is disturbed: a server that is left out
  /// keeps those that it has, until they end or it fails.
  package func setServers(_ servers: [Server]) {
    state.withLock { state in
      for server in servers where !state.servers.contains(server) { state.servers.append(server) }
      state.pool.list(Set(servers.compactMap(state.servers.firstIndex)))
    }
  }

  private func server(_ index: Int) -> Server { state.withLock { $0.servers[index] } }

  /// `observer` hears of each client that connects or leaves from now on. It must not block.
  package func observeClients(_ observer: @escaping @Sendable (SocketAddress, _ isOpen: Bool) -> Void) {
    state.withLock { $0.observer = observer }
  }

  /// Prepares the handover of a floating address. New clients of `socket` get no response, so they try again and
  /// reach the next holder. Each open connection is closed between two requests. Returns when none is left, or after
  /// `drainTimeout`.
  package func drain(_ socket: any Channel) async {
    // The byte has TCP's flags: SYN alone, or with the two that ask for ECN (RFC 3168, section 6.1.1).
    let filter: [SocketFilter.Instruction] = [
      .loadByte(at: 13), .skip(1, unless: 0x02), .drop, .skip(1, unless: 0xC2), .drop, .accept,
    ]
    _ = try? await socket.eventLoop.submit {
      try socket.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) {
        SocketFilter.attach(filter, to: $0)
      }
    }.get()
    let drain = RelayHandler.Drain(start: .now())
    let clients = state.withLock { state in
      state.drain = drain
      return Array(state.clients.values)
    }
    for client in clients { client.pipeline.fireUserInboundEventTriggered(drain) }
    let deadline = ContinuousClock.now + Self.drainTimeout
    repeat {
      // The first pause lets handshakes end that began before the filter.
      try? await Task.sleep(for: .milliseconds(20))
    } while !Task.isCancelled && ContinuousClock.now < deadline && state.withLock { !$0.clients.isEmpty }
  }

  /// Resets all connections. The future succeeds when those of the clients are closed.
  package func resetConnections() -> EventLoopFuture<Void> {
    let (clients, upstreams) = state.withLock { state in
      (Array(state.clients.values), state.connections.values.flatMap(\.values))
    }
    for channel in clients + upstreams.map(\.channel) { Self.reset(channel) }
    return .andAllComplete(clients.map(\.closeFuture), on: group.any())
  }

  /// A plain close would go on sending what is queued, so that a server that returns could get a request which its
  /// client has long given up. And a client could take the end of the stream for the end of a response.
  private static func reset(_ channel: any Channel) {
    channel.eventLoop.execute {
      _ = (channel as? any SocketOptionProvider)?.setSoLinger(linger(l_onoff: 1, l_linger: 0))
      channel.close(promise: nil)
    }
  }

  private func admit(_ client: any Channel) {
    let (key, address) = (ObjectIdentifier(client), client.remoteAddress)
    let observer = state.withLock { state in
      state.clients[key] = client
      return state.observer
    }
    if let address { observer?(address, true) }
    client.closeFuture.whenComplete { _ in
      self.state.withLock { $0.clients[key] = nil }
      if let address { observer?(address, false) }
    }
  }

  private func carry(_ client: any Channel, tried: Set<Int>) {
    let choice = state.withLock { state in
      state.pool.choose(at: .now(), tried: tried).map { ($0, state.evictions[$0, default: 0]) }
    }
    guard let (index, evictions) = choice else { return client.close(promise: nil) }
    let server = server(index)
    ClientBootstrap(group: client.eventLoop)
      .connectTimeout(Self.connectTimeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelInitializer { upstream in
        upstream.eventLoop.makeCompletedFuture { try self.register(upstream, index, chosenAt: evictions) }
      }
      .connect(host: server.host, port: server.port)
      .whenComplete { result in
        switch result {
        case .success(let upstream): self.join(client, upstream, index)
        case .failure:
          guard self.state.withLock({ $0.clients[ObjectIdentifier(client)] != nil }) else { return }
          self.state.withLock { $0.pool.refused(index, at: .now()) }
          self.carry(client, tried: tried.union([index]))
        }
      }
  }

  /// If the server fails while the connection is being opened, its client gets another server at once. It may have
  /// failed already, while its name was resolved; then this throws.
  private func register(_ upstream: any Channel, _ index: Int, chosenAt evictions: Int) throws {
    let key = ObjectIdentifier(upstream)
    try state.withLock { state in
      guard state.evictions[index, default: 0] == evictions else { throw ChannelError.ioOnClosedChannel }
      state.connections[index, default: [:]][key] = Upstream(channel: upstream)
    }
    upstream.closeFuture.whenComplete { _ in self.state.withLock { $0.connections[index]?[key] = nil } }
  }

  /// On the loop of both.
  private func join(_ client: any Channel, _ upstream: any Channel, _ index: Int) {
    state.withLock { state in
      state.pool.connected(index)
      state.connections[index]?[ObjectIdentifier(upstream)]?.client = client
    }
    upstream.closeFuture.whenComplete { _ in self.state.withLock { $0.pool.closed(index) } }
    let slot = connectionLimit.slot(of: client)
    let timer = client.eventLoop.scheduleTask(in: handshakeTimeout) {
      for channel in [client, upstream] { channel.close(promise: nil) }
    }
    for (channel, other) in [(client, upstream), (upstream, client)] {
      channel.closeFuture.whenComplete { _ in
        timer.cancel()
        GracefulClose.begin(on: other)
      }
    }
    // A server sends nothing before it has a complete ClientHello. Until then, the connection may be evicted.
    let (near, far) = RelayHandler.pair(onFirstResponse: {
      timer.cancel()
      slot?.markBusy()
    })
    do {
      try client.pipeline.syncOperations.addHandler(near)
      try upstream.pipeline.syncOperations.addHandler(far)
    } catch {
      client.close(promise: nil)
      return upstream.close(promise: nil)
    }
    if let drain = state.withLock({ $0.drain }) { client.pipeline.fireUserInboundEventTriggered(drain) }
    for channel in [client, upstream] {
      channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
    }
  }

  /// Pings each server and asks it whether it is ready, again and again, until the task is cancelled.
  /// - changed: hears of each server that falls silent or comes back.
  package func probe(
    bounds: FailureDetector.Bounds = FailureDetector.Bounds(),
    changed: @escaping @Sendable (Server, _ isReady: Bool) -> Void
  ) async {
    // Whom the certificate names doesn't matter here: nothing is told to the server, and little is believed.
    guard let tls = try? TLSClientContext(trust: .anyone) else { return }
    var options = WebClient.Options(tls: tls)
    options.connectTimeout = Self.probeTimeout
    let client = WebClient(group: group, options: options)
    while !Task.isCancelled {
      await probe(state.withLock { $0.pool.inUse }, client, bounds: bounds, changed: changed)
    }
    client.close()
  }

  /// Returns when other servers are in use.
  private func probe(
    _ indices: [Int], _ client: WebClient, bounds: FailureDetector.Bounds,
    changed: @escaping @Sendable (Server, _ isReady: Bool) -> Void
  ) async {
    var settings = PeerLiveness.Settings(isUrgent: true)
    settings.bounds = bounds
    let monitor = PeerMonitor(
      indices.map(server).map { .init(host: $0.host, port: $0.port) }, settings: settings)
    let observer = monitor.addObserver { change in
      switch change {
      case .failed(let peer):
        self.update(indices[peer], changed) { $0.pinged(indices[peer], hasFailed: true) }
      case .recovered(let peer):
        self.update(indices[peer], changed) { $0.pinged(indices[peer], hasFailed: false) }
      }
    }
    defer { monitor.removeObserver(observer) }
    let pause = UInt64(Self.probeInterval.nanoseconds)
    // Each server has its own task, so that a silent one delays no other's probes.
    await withTaskGroup(of: Void.self) { tasks in
      for index in indices {
        tasks.addTask {
          while !Task.isCancelled {
            let health = await Self.health(of: self.server(index), client)
            guard !Task.isCancelled else { return }
            self.update(index, changed) { $0.probed(index, health) }
            try? await Task.sleep(nanoseconds: pause)
          }
        }
      }
      while !Task.isCancelled, state.withLock({ $0.pool.inUse }) == indices {
        try? await Task.sleep(nanoseconds: pause)
      }
      tasks.cancelAll()
    }
  }

  private static func health(of server: Server, _ client: WebClient) async -> ServerPool.Health {
    let request = WebClientRequest(
      host: server.host, port: server.port, path: "/readyz", timeout: probeTimeout)
    do {
      let response = try await client.send(request)
      defer { response.body.abandon() }
      // A server that refuses anonymous requests responds with 401 or 403, and is alive.
      guard response.status >= 500 else { return .ready }
      let body = try? await withTimeout(Duration(probeTimeout), throwing: WebError.timeout) {
        try await response.body.collect(upTo: 1 << 16)
      }
      return String(decoding: body ?? [], as: UTF8.self).contains("[-]shutdown ") ? .stopping : .notReady
    } catch WebError.connect(let cause) where cause.hasSuffix(String(cString: strerror(ECONNREFUSED))) {
      // It has closed its port to finish its requests, or has exited, which ends its connections anyway.
      return .stopping
    } catch {
      return .silent
    }
  }

  /// Applies news of a server to the pool. `record` returns whether the server's connections should be closed.
  private func update(
    _ index: Int, _ changed: (Server, _ isReady: Bool) -> Void, record: (inout ServerPool) -> Bool
  ) {
    let (wasHealthy, isHealthy, closing) = state.withLock { state in
      let wasHealthy = state.pool.isHealthy(index)
      let evicts = record(&state.pool)
      if evicts { state.evictions[index, default: 0] += 1 }
      let closing = evicts ? Array((state.connections[index] ?? [:]).values) : []
      return (wasHealthy, state.pool.isHealthy(index), closing)
    }
    for upstream in closing {
      if let client = upstream.client { Self.reset(client) }
      Self.reset(upstream.channel)
    }
    if wasHealthy != isHealthy { changed(server(index), isHealthy) }
  }
}
