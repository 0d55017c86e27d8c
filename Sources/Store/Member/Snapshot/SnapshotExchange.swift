internal import Failpoints
internal import Keyspace
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Raft
internal import StoreConfiguration

#if canImport(Glibc)
  internal import Glibc
#endif

/// Streams checkpoints to followers that need entries that were compacted. Each transfer has a thread of the
/// pool and its own blocking connections.
final class SnapshotExchange: SnapshotSender {
  private let source: SnapshotSource
  private let pool: NIOThreadPool
  private let tls: PeerTLS?

  init(_ source: SnapshotSource, pool: NIOThreadPool, tls: PeerTLS?) {
    self.tls = tls
    self.source = source
    self.pool = pool
  }

  private var logger: Logger { source.logger }

  func send(_ order: SnapshotOrder, completion: @escaping @Sendable () -> Void) {
    pool.submit { state in
      defer { completion() }
      guard case .active = state, !order.cancellation.isSet else { return }
      do {
        let (stream, offer) = try self.source.begin(order)
        defer { stream.cancel() }
        Failpoints.reach(.snapshotOpened)
        var delivery = SnapshotDelivery(
          hello: order.hello, offer: offer, cancellation: order.cancellation, now: .now()
        ) { try stream.next() }
        try self.deliver(&delivery, for: order)
        Failpoints.reach(.snapshotDelivered)
        self.logger.info("snapshot sent", metadata: ["index": "\(offer.position.index)"])
      } catch is CancellationError {
        self.logger.info("cancelled a snapshot that is no longer needed", metadata: ["term": "\(order.term)"])
      } catch {
        self.logger.warning("failed to send snapshot", metadata: ["error": "\(error)"])
      }
    }
  }

  private func deliver(_ delivery: inout SnapshotDelivery, for order: SnapshotOrder) throws {
    while !order.cancellation.isSet {
      do {
        let socket = try PeerSocket(
          host: order.target.host, port: order.target.port, timeoutSeconds: SnapshotOrder.timeoutSeconds,
          tls: order.usesTLS ? PeerTLS.require(tls).client : nil)
        return try converse(&delivery, over: socket)
      } catch let error where error is PeerSocket.Failure || error is SnapshotDelivery.Broken {
        logger.info("snapshot stream interrupted", metadata: ["error": "\(error)"])
        guard delivery.interrupted(now: .now()) else { throw error }
        usleep(SnapshotOrder.pauseMilliseconds * 1000)
      }
    }
    throw CancellationError()
  }

  private func converse(_ delivery: inout SnapshotDelivery, over socket: PeerSocket) throws {
    while true {
      switch try delivery.next() {
      case .send(let frame):
        try socket.send(frame)
        reach(frame)
      case .listen: try delivery.received(try socket.receive(), now: .now())
      case .finished: return
      }
    }
  }

  private func reach(_ sent: PeerFrame) {
    switch sent {
    case .snapshotChunk(offset: 0, _): Failpoints.reach(.snapshotFirstChunkSent)
    case .snapshotChunk: Failpoints.reach(.snapshotChunkSent)
    case .snapshotDone: Failpoints.reach(.snapshotDoneSent)
    default: break
    }
  }
}
