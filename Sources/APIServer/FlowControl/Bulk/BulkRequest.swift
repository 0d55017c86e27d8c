package import HTTP
internal import Host
package import KubeObject
internal import MetricTypes
internal import NIOPosix
internal import Synchronization

/// A request with a long response. It runs on the bulk workers, and holds its seats until its work there is done.
package struct BulkRequest: Sendable {
  /// A write of at least this size goes to the event loop as it is. Smaller ones are joined.
  package static let pieceBytes = BufferedWriter.size / 2
  /// A client that has kept its response waiting for this long in all loses its seats; the response goes on.
  private static let seatTimeout = 2.0
  /// A client that takes nothing for this long loses the response, which keeps old objects in memory.
  private static let stallLimit = 60.0

  private let workers: BulkWorkers
  private let flow: FlowKey
  private let seats: Seats?

  package init(_ workers: BulkWorkers, flow: FlowKey, seats: Seats?) {
    self.workers = workers
    self.flow = flow
    self.seats = seats
  }

  /// Runs the handler of a list, and later the stream that it returns.
  package func list(
    acceptsGzip: Bool, _ handler: () async throws(APIStatus) -> WebResponse
  ) async throws(APIStatus) -> WebResponse {
    let response = try await workers.run(for: flow) { () async throws(APIStatus) in
      // The client may have left while the request waited for its turn.
      guard !Task.isCancelled else { throw .timeout("the request was cancelled") }
      return try await handler()
    }
    guard case .stream(let status, let headers, let produce) = Self.streamedIfLong(response, acceptsGzip)
    else {
      seats?.release()
      return response
    }
    return .stream(status: status, headers: headers) { out in
      try await write(to: out) { out in
        let buffered = BufferedWriter(out)
        try await produce(buffered)
        try await buffered.flush()
      }
    }
  }

  /// Runs `produce` on the workers, and then releases the seats.
  package func write<Value: Sendable>(
    to out: any WebWriter, _ produce: @escaping @Sendable (any WebWriter) async throws -> Value
  ) async throws -> Value {
    defer { seats?.release() }
    let timed = TimedWriter(out)
    return try await withThrowingTaskGroup { group in
      defer { group.cancelAll() }
      group.addTask { try await workers.run(for: flow, output: timed.output) { try await produce(timed) } }
      group.addTask {
        while timed.waits.current < Self.stallLimit {
          try await Task.sleep(for: .milliseconds(500))
          if timed.waits.total >= Self.seatTimeout { seats?.release() }
        }
        throw WebError.timeout
      }
      guard let value = try await group.next() else { preconditionFailure("the group has two tasks") }
      return value
    }
  }

  /// The event loop would compress and encrypt a whole response in one step.
  private static func streamedIfLong(_ response: WebResponse, _ acceptsGzip: Bool) -> WebResponse {
    let compresses = acceptsGzip && response.isCompressible
    guard case .full(let status, var headers, let body) = response,
      compresses || body.count > BufferedWriter.size
    else { return response }
    if compresses { headers.declareGzip() }
    return .stream(status: status, headers: headers) { out in
      let gzip = compresses ? GzipWriter(out) : nil
      // Compressing takes longer than encoding.
      let step = BufferedWriter.size / 4
      for start in stride(from: 0, to: body.count, by: step) {
        try await (gzip ?? out).write(Array(body[start...].prefix(step)))
      }
      try await gzip?.finish()
    }
  }
}

/// Joins small writes, because each one crosses to the event loop and back.
private final class BufferedWriter: WebWriter {
  /// About what a worker encodes in one turn.
  static let size = 1 << 20

  private let out: any WebWriter
  private let buffer = Mutex<[UInt8]>([])

  init(_ out: any WebWriter) { self.out = out }

  func write(_ bytes: [UInt8]) async throws {
    try Task.checkCancellation()
    if bytes.count >= BulkRequest.pieceBytes {
      try await flush()
      return try await out.write(bytes)
    }
    let isFull = buffer.withLock { buffer in
      buffer += bytes
      return buffer.count >= Self.size
    }
    if isFull { try await flush() }
  }

  func flush() async throws {
    let bytes = buffer.withLock { exchange(&$0, with: []) }
    if !bytes.isEmpty { try await out.write(bytes) }
  }
}

/// Measures how long writes wait for the client. It must be made on the connection's event loop.
private final class TimedWriter: WebWriter {
  let output = Counter()
  private let out: any WebWriter
  private let loop = MultiThreadedEventLoopGroup.currentEventLoop.map(LoopTaskExecutor.init)
  private let state = Mutex<(finished: Double, since: Double?)>((0, nil))

  init(_ out: any WebWriter) { self.out = out }

  /// In seconds. The total includes the current wait.
  var waits: (current: Double, total: Double) {
    state.withLock { state in
      let current = state.since.map { Clocks.monotonicSeconds() - $0 } ?? 0
      return (current, state.finished + current)
    }
  }

  func write(_ bytes: [UInt8]) async throws {
    output.add(UInt64(bytes.count))
    // On the loop, so that the wait for the flow's next turn does not count as the client's.
    try await withTaskExecutorPreference(loop) {
      state.withLock { $0.since = Clocks.monotonicSeconds() }
      defer {
        let total = waits.total
        state.withLock { $0 = (total, nil) }
      }
      try await out.write(bytes)
    }
  }
}
