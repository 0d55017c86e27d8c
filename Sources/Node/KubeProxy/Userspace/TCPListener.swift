internal import KubeObject
internal import LoadBalancer
internal import NFTables
internal import NIOCore
internal import NIOPosix
internal import Sockets

/// Accepts the connections to a frontend, and relays each to an endpoint. They outlive the listener.
struct TCPListener: Sendable {
  private static let connectTimeout = TimeAmount.seconds(3)

  let frontend: Frontend
  let forwarder: UserspaceForwarder

  func bind(to local: Destination) -> EventLoopFuture<any Channel> {
    ServerBootstrap(group: forwarder.loop)
      .limitingConnections(to: forwarder.connectionLimit)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.freeBind, value: 1)
      .serverChannelOption(.backlog, value: 1024)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .withTCPKeepalive()
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelInitializer { client in
        accept(client)
        return client.eventLoop.makeSucceededVoidFuture()
      }
      .bind(to: local.socketAddress)
  }

  private func accept(_ client: any Channel) {
    guard let address = client.remoteAddress?.ip,
      case .endpoints(let endpoints) = forwarder.choose(frontend, client: address),
      (try? client.pipeline.syncOperations.addHandler(EarlyInput())) != nil,
      let namespace = forwarder.acquireShare(of: frontend)
    else { return client.close(promise: nil) }
    client.closeFuture.whenComplete { _ in forwarder.releaseShare(of: frontend, for: namespace) }
    connect(client, from: address, to: endpoints[...])
  }

  private func connect(_ client: any Channel, from address: IPAddress, to endpoints: ArraySlice<Destination>)
  {
    guard let endpoint = endpoints.first else { return client.close(promise: nil) }
    ClientBootstrap(group: client.eventLoop)
      .connectTimeout(Self.connectTimeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.socketOption(.so_keepalive), value: 1)
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelInitializer { server in
        forwarder.register(server, from: frontend, to: endpoint)
        return server.eventLoop.makeSucceededVoidFuture()
      }
      .connect(to: endpoint.socketAddress)
      .whenComplete { result in
        guard case .success(let server) = result else {
          return connect(client, from: address, to: endpoints.dropFirst())
        }
        forwarder.bind(address, to: endpoint, of: frontend)
        // The protocol is unknown, so a quiet connection must not be taken for an idle one.
        forwarder.connectionLimit.slot(of: client)?.markBusy()
        Relay.join(client, server)
        client.pipeline.fireUserInboundEventTriggered(EarlyInput.Release())
      }
  }
}
