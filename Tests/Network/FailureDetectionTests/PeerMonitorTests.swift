import Host
import Logging
import NIOCore
import NIOPosix
import Sockets
import Synchronization
import TestSupport
import Testing

@testable import FailureDetection

@Suite("Pings over loopback")
struct PeerMonitorTests {
  private func freeAddress() async throws -> SocketAddress {
    let socket = try await PingSocket.bind(to: SocketAddress(ipAddress: "127.0.0.1", port: 0)) { _, _, _ in }
      .get().channel
    let address = try #require(socket.localAddress)
    try await socket.close()
    return address
  }

  /// At its pace a client sleeps for longer than `eventually` waits, so only an alert wakes it in time.
  private func startSlowServer(on address: SocketAddress) async throws -> any Channel {
    try await PingSocket.bind(to: address) { datagram, sender, socket in
      guard let ping = Ping(decoding: datagram) else { return }
      let response = Ping.Response(condition: .fit, pace: .seconds(1))
      socket.send(Ping(token: ping.token, response: response).encoded, to: sender)
    }.get().channel
  }

  @Test("A server that stops responding fails, and recovers when it is back")
  func failure() async throws {
    let logger = Logger(label: "test")
    var servers: [(address: SocketAddress, responder: PingResponder)] = []
    for _ in 0..<2 {
      let address = try await freeAddress()
      servers.append((address, await PingResponder.start(on: [address], logger: logger)))
    }
    let monitor = PeerMonitor(
      servers.map { PeerMonitor.Peer(host: "127.0.0.1", port: $0.address.port ?? 0) },
      settings: .init(isUrgent: true))
    let changes = Mutex<[PeerVerdict]>([])
    monitor.observeVerdicts { index, verdict in if index == 0 { changes.withLock { $0.append(verdict) } } }
    try await eventually { monitor.timeout(of: 0) != nil && monitor.timeout(of: 1) != nil }

    await servers[0].responder.stop()
    try await eventually { monitor.verdicts == [.cut, .use] }
    #expect(monitor.suspectedCount == 1)
    servers[0].responder = await PingResponder.start(on: [servers[0].address], logger: logger)

    try await eventually { changes.withLock { $0.contains(.cut) && $0.last == .use } }
    for server in servers { await server.responder.stop() }
  }

  @Test func `a monitor sleeps behind the exchange, and still finds a server that stops`() async throws {
    let path = "/tmp/tern-pings-\(UInt64.random(in: 0...UInt64.max)).sock"
    let exchange = try await BlockingThread.run { try PingExchange.listen(at: path, group: nil) }
    let address = try await freeAddress()
    var server = try await startSlowServer(on: address)
    var settings = PeerLiveness.Settings()
    settings.needsWitness = false
    let monitor = PeerMonitor(
      [.init(host: "127.0.0.1", port: address.port ?? 0)], settings: settings, exchangePath: path, onTick: nil
    )
    try await eventually { monitor.isAsleep }

    try await server.close()

    try await eventually { monitor.verdicts == [.cut] }
    server = try await startSlowServer(on: address)
    try await eventually { monitor.isAsleep && monitor.verdicts == [.use] }
    try await server.close()
    try await BlockingThread.run { exchange.close() }
    #expect(FileStatus.kind(of: path) == nil)
  }

  @Test("The clients of one group of servers share a monitor")
  func sharing() async throws {
    let peers = [PeerMonitor.Peer(host: "127.0.0.1", port: try await freeAddress().port ?? 0)]

    let monitor = PeerMonitor.shared(peers)

    #expect(PeerMonitor.shared(peers) === monitor)
    #expect(PeerMonitor.shared(peers + peers) !== monitor)
  }
}
