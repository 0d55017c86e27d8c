internal import DequeModule
internal import KubeClient
internal import KubeObject
package import Logging
internal import MetricTypes
internal import Synchronization
internal import TLS

/// Where events end up. It gets one batch at a time.
package protocol AuditSink: Sendable {
  func write(_ records: [AuditRecord]) async throws
  func close() async
}

package struct AuditRecord: Sendable {
  let event: AuditEvent
  let json: JSONValue
}

/// A bounded buffer before a sink. One task at a time empties it, so events keep their order.
package final class AuditBackend: Sendable {
  package enum Mode: String, CaseIterable, Sendable {
    /// Requests don't wait.
    case batch
    /// Requests wait until their event is written or lost.
    case blocking
    /// Like `blocking`, and a request fails if its first event is lost.
    case blockingStrict = "blocking-strict"
  }

  package struct Options: Sendable {
    package var mode: Mode
    package var bufferSize = 10_000
    package var maxBatchSize = 400
    package var maxBatchWait = Duration.zero
    /// In batches a second.
    package var throttle: (rate: Double, burst: Int)?
    package var truncation: (eventBytes: Int, batchBytes: Int)?

    package init(mode: Mode) { self.mode = mode }
  }

  private struct Entry {
    let event: AuditEvent
    let waiter: CheckedContinuation<Bool, Never>?
  }

  private struct State {
    var entries = Deque<Entry>()
    var bytes = 0
    var drainer: Task<Void, Never>?
    var timer: Task<Void, any Error>?
    /// Whether a batch that isn't full is written too.
    var isDue = false
    var bucket: TokenBucket?
  }

  private static let bufferBytes = 256 << 20
  /// Decoded bodies take several times their size.
  private static let batchBytes = 8 << 20

  let name: String
  let lost = Counter()
  private let sink: any AuditSink
  private let options: Options
  private let failures: RejectionLog
  private let state: Mutex<State>

  package init(name: String, sink: any AuditSink, _ options: Options, logger: Logger) {
    self.name = name
    self.sink = sink
    self.options = options
    failures = RejectionLog("audit events were lost", logger: logger)
    let throttle = options.mode == .batch ? options.throttle : nil
    state = Mutex(State(bucket: throttle.map { TokenBucket(rate: $0.rate, burst: $0.burst) }))
  }

  /// Returns false if the request should fail.
  func send(_ event: AuditEvent) async -> Bool {
    guard options.mode != .batch else {
      add(Entry(event: event, waiter: nil))
      return true
    }
    let isWritten = await withCheckedContinuation { add(Entry(event: event, waiter: $0)) }
    return isWritten || options.mode == .blocking
  }

  /// Waits up to 10 s for the sink to take what is buffered.
  func shutDown() async {
    state.withLock { $0.bucket = nil }
    let drainer = flush()
    let timeout = Task {
      try await Task.sleep(for: .seconds(10))
      drainer?.cancel()
    }
    await drainer?.value
    timeout.cancel()
    await sink.close()
  }

  private func add(_ entry: Entry) {
    let bytes = entry.event.retainedBytes
    let isAdded = state.withLock { state in
      guard state.entries.count < options.bufferSize, state.bytes + bytes <= Self.bufferBytes else {
        return false
      }
      state.entries.append(entry)
      state.bytes += bytes
      if options.mode != .batch || options.maxBatchWait == .zero { state.isDue = true }
      schedule(&state)
      return true
    }
    if !isAdded { finish([entry], failure: "its buffer is full") }
  }

  @discardableResult
  private func flush() -> Task<Void, Never>? {
    state.withLock { state in
      state.timer.take()?.cancel()
      state.isDue = !state.entries.isEmpty
      schedule(&state)
      return state.drainer
    }
  }

  private func hasBatch(_ state: State) -> Bool {
    state.isDue || state.entries.count >= min(options.maxBatchSize, options.bufferSize)
      || state.bytes >= Self.batchBytes
  }

  private func schedule(_ state: inout State) {
    guard state.drainer == nil, !state.entries.isEmpty else { return }
    if hasBatch(state) {
      state.drainer = Task.detached { await self.drain() }
    } else if state.timer == nil {
      state.timer = Task.detached {
        try await Task.sleep(for: self.options.maxBatchWait)
        self.flush()
      }
    }
  }

  private func drain() async {
    while let (batch, delay) = nextBatch() {
      if delay > .zero { try? await Task.sleep(for: delay) }
      await write(batch)
    }
  }

  private func nextBatch() -> ([Entry], delay: Duration)? {
    state.withLock { state in
      guard hasBatch(state) else {
        state.drainer = nil
        schedule(&state)
        return nil
      }
      var batch: [Entry] = []
      let floor = state.bytes - Self.batchBytes
      while batch.count < options.maxBatchSize, state.bytes > floor, let entry = state.entries.popFirst() {
        batch.append(entry)
        state.bytes -= entry.event.retainedBytes
      }
      if state.entries.isEmpty { state.isDue = false }
      return (batch, state.bucket?.reserve(.now) ?? .zero)
    }
  }

  private func write(_ batch: [Entry]) async {
    var parts: [[(entry: Entry, json: JSONValue)]] = [[]]
    var partBytes = 0
    for entry in batch {
      guard let (json, bytes) = Self.truncated(entry.event.json, to: options.truncation?.eventBytes) else {
        finish([entry], failure: "an event is too large even without its objects")
        continue
      }
      partBytes += bytes
      if partBytes > options.truncation?.batchBytes ?? .max {
        parts.append([])
        partBytes = bytes
      }
      parts[parts.count - 1].append((entry, json))
    }
    for part in parts where !part.isEmpty {
      do {
        try await sink.write(part.map { AuditRecord(event: $0.entry.event, json: $0.json) })
        finish(part.map(\.entry), failure: nil)
      } catch {
        finish(part.map(\.entry), failure: "\(error)")
      }
    }
  }

  /// Removes the objects of an event that is too large. Returns nil if that is not enough.
  private static func truncated(_ event: JSONValue, to limit: Int?) -> (JSONValue, bytes: Int)? {
    guard let limit else { return (event, 0) }
    var event = event
    var bytes = event.encoded().count
    if bytes > limit {
      event["requestObject"] = nil
      event["responseObject"] = nil
      event.set("annotations", AuditEvent.truncated, to: "true")
      bytes = event.encoded().count
    }
    return bytes <= limit ? (event, bytes) : nil
  }

  private func finish(_ entries: [Entry], failure: String?) {
    if let failure {
      lost.add(UInt64(entries.count))
      failures.record("the \(name) backend failed: \(failure)")
    }
    for entry in entries { entry.waiter?.resume(returning: failure == nil) }
  }
}
