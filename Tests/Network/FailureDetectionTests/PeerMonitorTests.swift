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

  @Test("The clients of one group of servers share a monitor")
  func sharing() async throws {
    let peers = [PeerMonitor.Peer(host: "127.0.0.1", port: try await freeAddress().port ?? 0)]

    let monitor = PeerMonitor.shared(peers)

    #expect(PeerMonitor.shared(peers) === monitor)
    #expect(PeerMonitor.shared(peers + peers) !== monitor)
  }
}
