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

      for frame in [PeerFrame.report(Array(repeating: 1, count: 100_000)), .snapshotDone] {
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
}
