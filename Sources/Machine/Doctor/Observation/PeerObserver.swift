internal import HTTP
internal import Host
internal import NIOCore
internal import NIOPosix
internal import TLS

enum PeerObserver {
  /// Each has a few threads.
  private static let concurrentPeers = 16

  /// Returns them in the same order.
  static func observe(_ peers: [Peer]) async -> [Peer] {
    await withTaskGroup { group in
      var observed = peers
      for (index, peer) in peers.enumerated() {
        if index >= concurrentPeers, let (done, result) = await group.next() as (Int, Peer)? {
          observed[done] = result
        }
        group.addTask { (index, await observe(peer)) }
      }
      for await (index, peer) in group { observed[index] = peer }
      return observed
    }
  }

  private static func observe(_ peer: Peer) async -> Peer {
    let resolved = await Blocking.run(within: .seconds(5)) {
      try? SocketAddress.makeAddressResolvingHost(peer.host, port: 0)
    }
    guard let address = resolved ?? nil else { return peer }
    async let echo = Blocking.run(within: .seconds(10)) { ProbeSocket.echo(from: address) }
    var observed = peer
    await withTaskGroup { group in
      for (index, port) in peer.ports.enumerated() {
        group.addTask { (index, await observe(port, at: address)) }
      }
      for await (index, port) in group { observed.ports[index] = port }
    }
    if let port = observed.ports.first, port.connection == .accepted {
      observed.clockLead = try? await clockLead(host: peer.host, port: port.number)
    }
    observed.echo = await echo ?? .none
    return observed
  }

  private static func observe(_ port: Peer.Port, at host: SocketAddress) async -> Peer.Port {
    var address = host
    address.port = port.number
    async let connection = Blocking.run(within: .seconds(10)) { [address] in
      ProbeSocket.connection(to: address)
    }
    async let responds = Blocking.run(within: .seconds(10)) { [address] in
      port.hasPings && ProbeSocket.respondsToPings(address)
    }
    return await Peer.Port(
      number: port.number, hasPings: port.hasPings, connection: connection ?? .failed,
      respondsToPings: responds ?? false)
  }

  /// The server is not verified: a wrong clock would make that fail, a machine that joins has no CA yet, and
  /// the request has no credentials.
  private static func clockLead(host: String, port: Int) async throws -> Duration? {
    let client = WebClient(
      group: MultiThreadedEventLoopGroup.singleton, options: .init(tls: try TLSClientContext(trust: .anyone)))
    defer { client.close() }
    var request = WebClientRequest(method: "GET", host: host, port: port, secure: true, path: "/livez/ping")
    request.timeout = .seconds(2)
    let sent = Duration.nanoseconds(Clocks.realtimeNanoseconds())
    let response = try await client.send(request)
    let received = Duration.nanoseconds(Clocks.realtimeNanoseconds())
    return response.headers["date"].flatMap(PeerFacts.time(ofHTTPDate:)).map {
      PeerFacts.clockLead(serverTime: $0, sent: sent, received: received)
    }
  }
}
