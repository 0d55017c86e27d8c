import Bytes
import HTTP2
import Keyspace
import NIOCore
import Primitives

/// One `Watch` stream, of any number of watches. It decodes what the client asks for; its loop's shard
/// decides what is answered.
final class WatchCall: EndableStream {
  /// Each request of a stream without valid credentials gets a response, which its client need not read.
  static let maxUnauthenticatedRequests = 128
  private static let maxBatchDelay = TimeAmount.milliseconds(50)
  private static let maxBatchBytes = 128 << 10

  private let context: ServiceContext
  private let counters: MethodCounters
  private let watches: WatchLoop?
  private var call: (any ServerCall)?
  private var openID: UInt64 = 0
  private var stream: WatchStreamID?
  private let refusal: GRPCStatus?
  private var unauthenticatedRequests = 0
  /// A client such as the archiver accepts a delay, which saves both sides a system call for each write.
  private let wantsBatches: Bool
  private var batch: [ByteBuffer] = []
  private var batchBytes = 0
  private var batchTimer: Scheduled<Void>?
  /// The chunks that may still wait for the client, oldest first. While they live, other streams can share them.
  private var chunks = CircularBuffer<EventChunk>(initialCapacity: 1)
  private var chunkBytes = 0
  var permissions: WatchPermissions

  init(_ incoming: IncomingCall, _ hub: WatchHub) {
    let call = incoming.call
    self.call = call
    context = incoming.context
    counters = incoming.counters
    permissions = WatchPermissions(incoming.authorization)
    refusal = incoming.authorization.refusal
    wantsBatches = call.headers.first("tern-batch") == "true"
    watches = hub.watches(on: call.eventLoop)
    openID = context.streams.enter(
      self, on: call.eventLoop, requiresLeader: call.requiresLeader, followsCluster: true)
  }

  func received(_ message: ByteBuffer) {
    guard call != nil else { return }
    guard let watches else { return end(EtcdError.stopped) }
    if let refusal, context.keyspace.isAuthEnabled {
      unauthenticatedRequests += 1
      guard unauthenticatedRequests <= Self.maxUnauthenticatedRequests else { return end(refusal) }
    }
    var fields = WatchRequestFields.none
    do throws(GRPCStatus) {
      try decode(message) { (reader) throws(WireError) in try fields.merge(&reader) }
    } catch {
      return end(error)
    }
    let stream = stream ?? watches.open(self)
    self.stream = stream
    switch fields {
    case .create(let create): watches.create(stream, create.request)
    case .cancel(let watchID): watches.cancel(stream, watchID: watchID)
    case .progress: watches.requestProgress(stream)
    case .none: break
    }
  }

  /// A client that has no more requests still gets the events of its watches, until it cancels the call.
  func receivedEnd() {}

  func writable() {
    releaseSentChunks()
    guard let stream else { return }
    watches?.writable(stream)
  }

  func cancelled() {
    guard call != nil else { return }
    call = nil
    counters.count(.cancelled)
    leave()
  }

  func end(_ status: GRPCStatus) {
    sendBatch()
    guard let call else { return }
    self.call = nil
    counters.count(status.code)
    call.finish(status)
    leave()
  }

  private func leave() {
    context.streams.leave(openID)
    releaseSentChunks()
    guard let stream else { return }
    self.stream = nil
    watches?.close(stream)
  }

  /// The client's address and port, or nothing if they are unknown.
  var client: String {
    guard let address = call?.remoteAddress, let host = address.ipAddress, let port = address.port else {
      return ""
    }
    return HostText.joined(host, port: port)
  }

  func send(_ message: ByteBuffer) {
    guard let call else { return }
    guard wantsBatches else { return call.send(message) }
    batch.append(message)
    batchBytes += message.readableBytes
    if batchBytes >= Self.maxBatchBytes {
      sendBatch()
    } else if batchTimer == nil {
      batchTimer = call.eventLoop.assumeIsolated().scheduleTask(in: Self.maxBatchDelay) {
        self.batchTimer = nil
        self.sendBatch()
      }
    }
  }

  func send(_ response: WatchEncoder.ChunkedResponse) {
    sendBatch()
    call?.send(parts: [response.head] + response.chunks.map(\.bytes))
    chunks.append(contentsOf: response.chunks)
    chunkBytes += response.chunks.reduce(0) { $0 + $1.bytes.readableBytes }
    releaseSentChunks()
  }

  private func releaseSentChunks() {
    while let size = chunks.first?.bytes.readableBytes, chunkBytes - size >= call?.bufferedBytes ?? 0 {
      chunks.removeFirst()
      chunkBytes -= size
    }
  }

  private func sendBatch() {
    batchTimer.take()?.cancel()
    batchBytes = 0
    for message in exchange(&batch, with: []) { call?.send(message) }
  }

  /// Bytes that it may be sent until its client has taken some.
  var capacity: Int {
    guard let call else { return 0 }
    return context.limits.watchBufferBytes - call.bufferedBytes
  }
}
