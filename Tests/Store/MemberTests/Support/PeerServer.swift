import Logging
import NIOCore
import StoreConfiguration
import Synchronization
import TestSupport

@testable import Member

/// A peer on loopback whose responses are the test's.
struct PeerServer {
  typealias Responder = @Sendable (PeerFrame, any PeerConnection) -> Void

  /// Collects the callbacks of a connection, and the errors that are logged.
  private final class Events: Sendable {
    let values = Mutex<[String]>([])

    func add(_ event: String) { values.withLock { $0.append(event) } }
  }

  /// Accepts the sender as a peer, and returns its frame.
  static let echo: Responder = { frame, connection in
    connection.markEstablished()
    connection.write(ByteBuffer(bytes: frame.encoded), taken: nil)
  }

  let platform: ProcessPlatform
  let address: Address

  static func with(
    tls: PeerTLS? = nil, usingTLS: Bool = false, respond: @escaping Responder = echo,
    _ test: (PeerServer) async throws -> Void
  ) async throws {
    let address = Address(host: "127.0.0.1", port: try InProcessCluster.freePort())
    let platform = ProcessPlatform(peerTLS: tls)
    do {
      _ = try await platform.eventLoop.flatSubmit {
        platform.network.transport(usingTLS: usingTLS).listen(address, on: platform.eventLoop) { connection in
          let receiver = FrameReceiver()
          receiver.onFrame = { respond($0, connection) }
          return receiver
        }
      }.get()
      try await test(PeerServer(platform: platform, address: address))
    } catch {
      await platform.shutDown()
      throw error
    }
    await platform.shutDown()
  }

  /// Dials as a link does, sends a ping, and closes after the response. Returns what the dialer has heard and logged.
  func ping(tls: PeerTLS? = nil, usingTLS: Bool = false) async throws -> [String] {
    let (events, loop) = (Events(), platform.eventLoop)
    let network = SocketNetwork(tls: tls, logger: .calling { events.add("\($0.metadata?["error"] ?? "")") })
      .transport(usingTLS: usingTLS).allowing(roundTrip: .seconds(33))
    loop.execute {
      let receiver = FrameReceiver()
      receiver.onFrame = { [unowned receiver] in
        events.add("\($0)")
        receiver.onReceivedAll = { [connection = receiver.connection] in connection?.close() }
      }
      network.dial(address, on: loop, receiver: receiver) { result in
        guard case .success(let connection) = result else { return events.add("end") }
        receiver.connection = connection
        // A write must complete even if the connection is long gone.
        receiver.onClose = { _ in
          _ = loop.assumeIsolated().scheduleTask(in: .milliseconds(1)) {
            connection.write(ByteBuffer(bytes: [0])) { events.add("end") }
          }
        }
        connection.write(ByteBuffer(bytes: PeerFrame.ping(1).encoded), taken: nil)
      }
    }
    return try await eventualValue {
      events.values.withLock { $0.last == "end" ? Array($0.dropLast()) : nil }
    }
  }
}
