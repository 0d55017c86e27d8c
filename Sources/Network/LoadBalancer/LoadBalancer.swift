internal import FailureDetection
internal import Glibc
package import HTTP
internal import Host
package import NIOCore
internal import NIOPosix
internal import Sockets
internal import Synchronization

/// An address behind which several API servers stand: connections are carried as they are, so TLS reaches
/// from client to server. A connection goes to a server that is ready; `ServerPool` decides when a server is
/// avoided, drained or cut.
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

  /// A connection to a server.
  struct Upstream {
    enum Stage {
      case connecting
      /// The server has sent nothing yet. `redirect` returns whether the client has gone to another.
      case greeting(client: any Channel, redirect: @Sendable () -> Bool)
      case established(client: any Channel, token: UInt64?)
    }

    var channel: any Channel
    var stage = Stage.connecting
  }

  struct State {
    /// By their index in the pool. It only grows, so an index keeps its meaning.
    var servers: [Server]
    var pool: ServerPool
    /// To each server, including those that are still being opened.
    var connections: [Int: [ObjectIdentifier: Upstream]] = [:]
    /// How often each server has been avoided.
    var evictions: [Int: Int] = [:]
    /// The servers that a task is draining.
    var draining: Set<Int> = []
    /// With the index in the pool of each of its peers.
    var pings: (monitor: PeerMonitor, indices: [Int])?
    var readsProxyHeader: [Int: Bool] = [:]
    var proxyKey: ProxyHeader.Key?
    var clients: [ObjectIdentifier: any Channel] = [:]
    var observer: (@Sendable (SocketAddress, _ isOpen: Bool) -> Void)?

    /// The monitor that pings the server with this index in the pool, and the server's index there.
    func monitor(of server: Int) -> (monitor: PeerMonitor, peer: Int)? {
      guard let pings, let peer = pings.indices.firstIndex(of: server) else { return nil }
      return (pings.monitor, peer)
    }
  }

  /// `IP_TRANSPARENT`, for both families. A socket can bind to an address that the machine lacks, and send from it.
  private static let transparent = NIOBSDSocket.Option(rawValue: 19)
  private static let connectTimeout: TimeAmount = .seconds(2)
  /// Half of the time that client-go allows for a TLS handshake.
  private static let probeWait: TimeAmount = .seconds(5)

  let group: any EventLoopGroup
  private let handshakeTimeout: TimeAmount
  private let connectionLimit: ConnectionLimit
  /// Invariant: the pool counts the open ones of `connections`.
  let state: Mutex<State>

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
    if isFloating { bootstrap = bootstrap.serverChannelOption(.ipOption(transparent), value: 1) }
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
        return client.eventLoop.makeCompletedFuture {
          try client.pipeline.syncOperations.addHandler(RelayHandler.clientSide())
          balancer.carry(client, tried: [], probeDeadline: .now() + probeWait)
        }
      }
      .bind(host: host, port: port)
      .flatMapErrorThrowing { throw BindError($0, host: host, port: port) }.get()
    return (balancer, socket)
  }

  package var hasReadyServer: Bool { state.withLock { $0.pool.isServing(at: .now()) } }

  /// New connections go to these, of which there must be one. No connection is disturbed: a server that is left out
  /// keeps those that it has, until they end or it fails.
  package func setServers(_ servers: [Server]) {
    state.withLock { state in
      for server in servers where !state.servers.contains(server) { state.servers.append(server) }
      state.pool.list(Set(servers.compactMap(state.servers.firstIndex)))
    }
  }

  /// From now on, the servers that offer it are told each client's address.
  package func signProxyHeaders(with key: ProxyHeader.Key) { state.withLock { $0.proxyKey = key } }

  func server(_ index: Int) -> Server { state.withLock { $0.servers[index] } }

  /// `observer` hears of each client that connects or leaves from now on. It must not block.
  package func observeClients(_ observer: @escaping @Sendable (SocketAddress, _ isOpen: Bool) -> Void) {
    state.withLock { $0.observer = observer }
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
  static func reset(_ channel: any Channel) {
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

  /// The servers in `listening` have accepted a connection for this client, and get no other until they are probed.
  private func carry(
    _ client: any Channel, tried: Set<Int>, listening: Set<Int> = [],
    probeDeadline: NIODeadline = .distantPast
  ) {
    let choice = state.withLock { state in
      state.pool.choose(at: .now(), tried: tried).map { ($0, state.evictions[$0, default: 0]) }
    }
    guard let (index, evictions) = choice else { return client.close(promise: nil) }
    if listening.contains(index), awaitsProbe(index, until: probeDeadline) {
      return carryLater(client, listening: listening, deadline: probeDeadline)
    }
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
        case .success(let upstream) where self.awaitsProbe(index, until: probeDeadline):
          upstream.close(promise: nil)
          self.carryLater(client, listening: listening.union([index]), deadline: probeDeadline)
        case .success(let upstream): self.join(client, upstream, index)
        case .failure:
          guard self.state.withLock({ $0.clients[ObjectIdentifier(client)] != nil }) else { return }
          self.state.withLock { $0.pool.refused(index, at: .now()) }
          self.carry(client, tried: tried.union([index]), listening: listening, probeDeadline: probeDeadline)
        }
      }
  }

  private func awaitsProbe(_ index: Int, until deadline: NIODeadline) -> Bool {
    NIODeadline.now() < deadline && state.withLock { $0.proxyKey != nil && $0.readsProxyHeader[index] == nil }
  }

  /// A server that has just started has not yet said whether it reads a `ProxyHeader`. Without one, it would take all
  /// requests of the connection for this machine's.
  private func carryLater(_ client: any Channel, listening: Set<Int>, deadline: NIODeadline) {
    client.eventLoop.scheduleTask(in: .milliseconds(200)) {
      if client.isActive { self.carry(client, tried: [], listening: listening, probeDeadline: deadline) }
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

  /// It is sent together with the client's first bytes.
  private func writeProxyHeader(of client: any Channel, to upstream: any Channel, _ index: Int) {
    guard let key = state.withLock({ $0.readsProxyHeader[index] == true ? $0.proxyKey : nil }),
      let source = client.remoteAddress, let destination = client.localAddress,
      let sender = upstream.localAddress,
      let header = ProxyHeader.encode(client: source, destination: destination, sender: sender, key: key)
    else { return }
    upstream.write(ByteBuffer(bytes: header), promise: nil)
  }

  /// On the loop of both.
  private func join(_ client: any Channel, _ upstream: any Channel, _ index: Int) {
    let (key, loop) = (ObjectIdentifier(upstream), client.eventLoop)
    // Nil once the client has gone to another server.
    let relay = NIOLoopBoundBox(
      try? client.pipeline.syncOperations.handler(type: RelayHandler.self), eventLoop: loop)
    let redirect: @Sendable () -> Bool = {
      guard upstream.isActive, relay.value?.detach() == true else { return relay.value == nil }
      relay.value = nil
      Self.reset(upstream)
      self.carry(client, tried: [])
      return true
    }
    state.withLock { state in
      state.pool.connected(index)
      state.connections[index]?[key]?.stage = .greeting(client: client, redirect: redirect)
    }
    let timer = loop.scheduleTask(in: handshakeTimeout) {
      for channel in [client, upstream] { channel.close(promise: nil) }
    }
    upstream.closeFuture.whenComplete { _ in self.state.withLock { $0.pool.closed(index) } }
    for (channel, other) in [(client, upstream), (upstream, client)] {
      channel.closeFuture.whenComplete { _ in
        timer.cancel()
        if relay.value != nil { GracefulClose.begin(on: other) }
      }
    }
    writeProxyHeader(of: client, to: upstream, index)
    let slot = connectionLimit.slot(of: client)
    let attached: Void? = try? relay.value?.attach(upstream) { token in
      // A server sends nothing before it has a complete ClientHello. Until then, the connection may be evicted.
      timer.cancel()
      slot?.markBusy()
      self.state.withLock { $0.connections[index]?[key]?.stage = .established(client: client, token: token) }
    } onProgress: {
      self.recordProgress(of: index)
    }
    guard attached != nil else {
      client.close(promise: nil)
      return upstream.close(promise: nil)
    }
    for channel in [client, upstream] {
      channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
    }
  }
}
