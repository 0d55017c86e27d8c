internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import HTTP2
internal import NIOCore
internal import SwiftProtobuf
internal import Synchronization

/// Fills a `ChangeBuffer` on the client's event loop. `EtcdClient.watch` would decode each event, and has no bound.
final class ChangeFeed: Sendable {
  /// One watch at a time appends to it.
  let buffer: Mutex<ChangeBuffer>

  init(_ buffer: ChangeBuffer) { self.buffer = Mutex(buffer) }

  /// Runs one watch to its end.
  func watch(_ client: EtcdClient) async throws -> ChangeBuffer.Ending {
    let (endings, continuation) = AsyncStream.makeStream(of: ChangeBuffer.Ending.self)
    let call = try await client.onLoop { client in
      let call = FeedCall(self, client, continuation)
      client.dispatch(call)
      return NIOLoopBound(call, eventLoop: client.eventLoop)
    }
    for await ending in endings { return ending }
    client.eventLoop.execute { call.value.finish(.failed("cancelled")) }
    throw CancellationError()
  }
}

private final class FeedCall: PendingCall, CallReceiver {
  private let feed: ChangeFeed
  private let client: LoopClient
  /// Nil once it has ended.
  private var done: AsyncStream<ChangeBuffer.Ending>.Continuation?
  private var call: (any ClientCall)?
  private var endpoint: Int?

  init(_ feed: ChangeFeed, _ client: LoopClient, _ done: AsyncStream<ChangeBuffer.Ending>.Continuation) {
    self.feed = feed
    self.client = client
    self.done = done
  }

  var avoidedEndpoint: Int? { nil }

  func begin(on connection: any ClientConnection, endpoint: Int) {
    guard done != nil else { return }
    self.endpoint = endpoint
    var options = WatchOptions(prefix: Data())
    (options.startRevision, options.fragment) = (feed.buffer.withLock { $0.resume() }, true)
    var watch = WatchResumption(options)
    let metadata = Headers(LoopClient.withLeader.fields + [("tern-batch", "true")])
    call = connection.start(path: RPC.Watch.watch.path, metadata: metadata, timeout: nil, receiver: self)
    call?.send(ProtobufBytes.encode(watch.open()))
  }

  func waits(after failure: CallFailure) -> Bool {
    finish(.failed(failure.description))
    return false
  }

  func received(_ message: ByteBuffer) {
    guard done != nil else { return }
    let ending = feed.buffer.withLock { buffer in message.withUnsafeReadableBytes { buffer.receive($0) } }
    if let ending { finish(ending) }
  }

  func ended(_ status: GRPCStatus) {
    call = nil
    if done != nil { client.skip(endpoint, after: status) }
    finish(.failed(status.message))
  }

  func finish(_ ending: ChangeBuffer.Ending) {
    done.take()?.yield(ending)
    call.take()?.cancel()
  }
}
