import Glibc
import NIOCore
import StoreConfiguration
import Synchronization
import TestSupport
import Testing

@testable import Member

@Suite struct SocketNetworkTests {
  /// Listens on loopback, and returns each frame to its sender. It closes a connection at `snapshotDone`.
  private func withEchoServer(_ test: (_ port: Int) async throws -> Void) async throws {
    let (platform, port) = (ProcessPlatform(), try InProcessCluster.freePort())
    let (network, loop) = (platform.network.allowing(roundTrip: .seconds(21)), platform.eventLoop)
    let acceptor = try await loop.flatSubmit {
      network.listen(Address(host: "127.0.0.1", port: port), on: loop) { connection in
        let receiver = FrameReceiver()
        receiver.onFrame = { frame in
          if case .ping(let seconds) = frame { connection.setStallTimeout(.seconds(Int64(seconds))) }
          connection.write(ByteBuffer(bytes: frame.encoded)) {
            if frame == .snapshotDone { connection.close() }
          }
        }
        return receiver
      }
    }.get()

    try await test(port)

    acceptor.close()
    try await eventually { (try? PeerSocket(host: "127.0.0.1", port: port, timeoutSeconds: 30)) == nil }
    await platform.shutDown()
  }

  /// Returns how many sockets of this process have this TCP_USER_TIMEOUT.
  private func sockets(withStallTimeout seconds: Int32) -> Int {
    (Int32(0)..<4096).count { descriptor in
      var (value, size) = (Int32(0), socklen_t(4))
      return getsockopt(descriptor, Int32(IPPROTO_TCP), 18, &value, &size) == 0 && value == seconds * 1000
    }
  }

  @Test func `frames of any size pass, until the connection is closed`() async throws {
    try await withEchoServer { port in
      let socket = try PeerSocket(host: "localhost", port: port, timeoutSeconds: 30)

      for frame in [PeerFrame.report(.unknown(Array(repeating: 1, count: 100_000))), .snapshotDone] {
        try socket.send(frame)
        #expect(try socket.receive() == frame)
      }

      let end = #expect(throws: PeerSocket.Failure.self) { try socket.receive() }
      #expect(end?.description == "connection closed by peer")
      try await eventually { (try? socket.send(.snapshotDone)) == nil }
    }
  }

  @Test func `a silent peer times out`() async throws {
    try await withEchoServer { port in
      let socket = try PeerSocket(host: "127.0.0.1", port: port, timeoutSeconds: 1)

      let failure = #expect(throws: PeerSocket.Failure.self) { try socket.receive() }

      #expect(failure?.description.hasPrefix("cannot receive") == true)
    }
  }

  @Test func `a connection may stall for two round trips, or as long as it is told, and ends with its peer`()
    async throws
  {
    try await withEchoServer { port in
      do {
        let socket = try PeerSocket(host: "127.0.0.1", port: port, timeoutSeconds: 30)
        for (frame, seconds) in [(PeerFrame.pong(0), Int32(42)), (.ping(43), 43)] {
          try socket.send(frame)
          _ = try socket.receive()
          #expect(sockets(withStallTimeout: seconds) == 1)
        }
      }

      try await eventually { sockets(withStallTimeout: 43) == 0 }
    }
  }

  @Test func `an https URL without a certificate is never served or dialed in plain`() async throws {
    try await withEchoServer { port in
      let platform = ProcessPlatform()
      let (network, loop) = (platform.network.transport(usingTLS: true), platform.eventLoop)
      let dial = loop.makePromise(of: Void.self)

      let listening = loop.flatSubmit {
        network.dial(Address(host: "127.0.0.1", port: port), on: loop, receiver: FrameReceiver()) {
          dial.completeWith($0.map { _ in })
        }
        return network.listen(Address(host: "127.0.0.1", port: 0), on: loop) { _ in nil }.map { _ in }
      }

      for result in [dial.futureResult, listening] {
        let error = await #expect(throws: (any Error).self) { try await result.get() }
        #expect("\(error as Any)".contains("no peer certificate"))
      }
      await platform.shutDown()
    }
  }

  @Test func `a dialer hears the response, the end of the read, and the close, which frees the connection`()
    async throws
  {
    struct Reference: @unchecked Sendable { weak var connection: (any PeerConnection)? }
    let accepted = Mutex(Reference())
    let respond: PeerServer.Responder = { frame, connection in
      let reference = Reference(connection: connection)
      accepted.withLock { $0 = reference }
      PeerServer.echo(frame, connection)
    }
    try await PeerServer.with(respond: respond) { server in
      let events = try await server.ping()

      #expect(events == ["ping(1)"])
      try await eventually { accepted.withLock { $0.connection == nil } }
    }
  }

  @Test func `a dial without the certificate that it needs is logged, and leaves no socket`() async throws {
    try await PeerServer.with { server in
      let events = try await server.ping(usingTLS: true)

      #expect(events == ["the peer URL is https, but this member has no peer certificate"])
      try await eventually { sockets(withStallTimeout: 66) == 0 }
    }
  }

  @Test func `a peer's connection is not closed to make room for another`() async throws {
    try await PeerServer.with { server in
      func connect() throws -> PeerSocket {
        let socket = try PeerSocket(host: "127.0.0.1", port: server.address.port, timeoutSeconds: 30)
        try socket.send(.ping(1))
        _ = try socket.receive()
        return socket
      }
      let peers = try (0..<DescriptorBudget.current.peerConnections).map { _ in try connect() }
      defer { withExtendedLifetime(peers) {} }

      #expect(throws: PeerSocket.Failure.self) { try connect() }
    }
  }

  @Test func `a snapshot connection has a timeout for sending, and one that is refused leaves no socket`()
    throws
  {
    func count() -> Int {
      (Int32(0)..<4096).count { descriptor in
        var (value, size) = (timeval(), socklen_t(MemoryLayout<timeval>.size))
        return getsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &value, &size) == 0 && value.tv_sec == 77
      }
    }
    let (server, port) = (socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0), try InProcessCluster.freePort())
    defer { close(server) }
    let address = try SocketAddress(ipAddress: "127.0.0.1", port: port)
    try #require(address.withSockAddr { bind(server, $0, socklen_t($1)) } == 0)

    #expect(throws: PeerSocket.Failure.self) {
      try PeerSocket(host: "127.0.0.1", port: port, timeoutSeconds: 77)
    }
    listen(server, 1)
    let connection = try PeerSocket(host: "127.0.0.1", port: port, timeoutSeconds: 77)

    withExtendedLifetime(connection) { #expect(count() == 1) }
  }
}
