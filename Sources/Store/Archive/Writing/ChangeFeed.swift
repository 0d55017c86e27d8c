internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import HTTP2
internal import NIOCore
internal import SwiftProtobuf
internal import Synchronization

/// Fills a `ChangeRecorder` on the client's event loop. `EtcdClient.watch` would decode each event, and has no bound.
final class ChangeFeed: Sendable {
  /// One watch at a time appends to it.
  let recorder: Mutex<ChangeRecorder>
  /// The connection of the last watch. While it is open, its member has not restarted, so the store has the
  /// same history.
  fileprivate let connection = Mutex<NIOLoopBound<any ClientConnection>?>(nil)

  init(_ recorder: ChangeRecorder) { self.recorder = Mutex(recorder) }

  var end: HistoryPoint { recorder.withLock { $0.buffer.end } }

  /// Runs one watch to its end. One that `onlyVerifies` ends as `full` once the store has shown the recorder's history.
  func watch(_ client: EtcdClient, onlyVerifies: Bool = false) async throws -> ChangeBuffer.Ending {
    let (endings, continuation) = AsyncStream.makeStream(of: ChangeBuffer.Ending.self)
    let call = try await client.onLoop { client in
      let call = FeedCall(self, client, continuation)
      call.onlyVerifies = onlyVerifies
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
  var onlyVerifies = false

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
    options.fragment = true
    let bound = NIOLoopBound(connection, eventLoop: client.eventLoop)
    if let last = feed.connection.withLock({ exchange(&$0, with: bound) }), !last.value.isUsable,
      feed.recorder.withLock({ $0.buffer.state == .paused })
    {
      return finish(.failed("the connection has ended"))
    }
    do throws(ChangeBuffer.Ending) {
      options.startRevision = try feed.recorder.withLock { recorder throws(ChangeBuffer.Ending) in
        try recorder.resume()
      }
    } catch {
      return finish(error)
    }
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
    let ending = feed.recorder.withLock { recorder in
      let ending = message.withUnsafeReadableBytes { recorder.receive($0) }
      return onlyVerifies && recorder.session != nil ? .full : ending
    }
    if let ending { finish(ending) }
  }

  func ended(_ status: GRPCStatus) {
    call = nil
    if done != nil { client.skip(endpoint, after: status) }
    finish(.failed(status.message))
  }

  func finish(_ ending: ChangeBuffer.Ending) {
    if done != nil, ending != .full { feed.recorder.withLock { $0.disconnect() } }
    done.take()?.yield(ending)
    call.take()?.cancel()
  }
}
