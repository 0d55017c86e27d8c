internal import HTTP
package import NIOCore
internal import NIOPosix
internal import Synchronization
internal import TLS

/// An address behind which several API servers stand: connections are carried as they are, so TLS reaches
/// from client to server. A connection goes to a server that is ready; when one falls silent its connections
/// are closed, and their clients come back to another.
package final class LoadBalancer: Sendable {
  package struct Server: Sendable, Hashable {
    package var host: String
    package var port: Int

    package init(host: String, port: Int) {
      self.host = host
      self.port = port
    }
  }

  private struct State {
    var pool: ServerPool
    var connections: [Int: [ObjectIdentifier: any Channel]] = [:]
  }

  private static let connectTimeout: TimeAmount = .seconds(2)
  private static let probeInterval: TimeAmount = .seconds(1)

  private let servers: [Server]
  private let group: any EventLoopGroup
  /// Invariant: the pool counts what `connections` has.
  private let state: Mutex<State>

  private init(_ servers: [Server], _ group: any EventLoopGroup) {
    self.servers = servers
    self.group = group
    state = Mutex(State(pool: ServerPool(count: servers.count)))
  }

  /// Listens, and returns what serves until its channel is closed.
  package static func start(
    host: String, port: Int, servers: [Server], group: any EventLoopGroup
  ) async throws -> (balancer: LoadBalancer, socket: any Channel) {
    let balancer = LoadBalancer(servers, group)
    let socket = try await ServerBootstrap(group: group)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.backlog, value: 1024)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelInitializer { client in
        balancer.carry(client, tried: [])
        return client.eventLoop.makeSucceededVoidFuture()
      }
      .bind(host: host, port: port).get()
    return (balancer, socket)
  }

  private func carry(_ client: any Channel, tried: Set<Int>) {
    guard let index = state.withLock({ $0.pool.choose(at: .now(), tried: tried) }) else {
      return client.close(promise: nil)
    }
    let server = servers[index]
    ClientBootstrap(group: client.eventLoop)
      .connectTimeout(Self.connectTimeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .connect(host: server.host, port: server.port)
      .whenComplete { result in
        switch result {
        case .success(let upstream): self.join(client, upstream, index)
        case .failure:
          self.state.withLock { $0.pool.refused(index, at: .now()) }
          self.carry(client, tried: tried.union([index]))
        }
      }
  }

  /// On the loop of both.
  private func join(_ client: any Channel, _ upstream: any Channel, _ index: Int) {
    let key = ObjectIdentifier(upstream)
    state.withLock { state in
      state.pool.connected(index)
      state.connections[index, default: [:]][key] = upstream
    }
    upstream.closeFuture.whenComplete { _ in
      self.state.withLock { state in
        state.pool.closed(index)
        state.connections[index]?[key] = nil
      }
    }
    let (near, far) = RelayHandler.pair()
    do {
      try client.pipeline.syncOperations.addHandler(near)
      try upstream.pipeline.syncOperations.addHandler(far)
    } catch {
      client.close(promise: nil)
      return upstream.close(promise: nil)
    }
    for channel in [client, upstream] {
      channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
    }
  }

  /// Asks each server whether it is ready, again and again, until the task is cancelled.
  /// - changed: hears of each server that falls silent or comes back.
  package func probe(changed: @escaping @Sendable (Server, _ isReady: Bool) -> Void) async {
    // Whom the certificate names doesn't matter here: nothing is told to the server, and little is believed.
    guard let tls = try? TLSClientContext(trust: .anyone) else { return }
    let client = WebClient(group: group, options: .init(tls: tls))
    while !Task.isCancelled {
      await withTaskGroup(of: Void.self) { tasks in
        for (index, server) in servers.enumerated() {
          tasks.addTask { await self.probe(index, server, client, changed) }
        }
      }
      try? await Task.sleep(nanoseconds: UInt64(Self.probeInterval.nanoseconds))
    }
    client.close()
  }

  private func probe(
    _ index: Int, _ server: Server, _ client: WebClient, _ changed: @Sendable (Server, Bool) -> Void
  ) async {
    let request = WebClientRequest(
      host: server.host, port: server.port, path: "/readyz", timeout: .seconds(2))
    let response = try? await client.send(request)
    response?.body.abandon()
    // A server that lets no stranger ask answers 401 or 403, and is there.
    let isReady = response.map { $0.status < 500 } ?? false
    let (wasHealthy, closing) = state.withLock { state in
      let wasHealthy = state.pool.isHealthy(index)
      let falls = state.pool.probed(index, isReady: isReady)
      return (wasHealthy, falls ? Array((state.connections[index] ?? [:]).values) : [])
    }
    for channel in closing { channel.close(promise: nil) }
    if isReady, !wasHealthy { changed(server, true) }
    if !isReady, wasHealthy, !state.withLock({ $0.pool.isHealthy(index) }) { changed(server, false) }
  }
}
