internal import DequeModule
package import NIOCore

/// The bytes of a message, as they come. One reader.
///
/// `@unchecked Sendable`: the state belongs to `loop`; without a loop nothing ever changes but what is read.
package final class WebBody: @unchecked Sendable {
  private typealias Waiter = CheckedContinuation<[UInt8]?, any Error>

  private let loop: (any EventLoop)?
  private var chunks = Deque<[UInt8]>()
  private var buffered = 0
  private var end: Result<Void, WebError>?
  private var waiter: Waiter?
  /// Hears whether more is wanted for now; on the loop.
  var onDemand: ((Bool) -> Void)?
  /// The reader is gone before the end; on the loop.
  var onAbandon: (@Sendable () -> Void)?
  private var isHeld = false
  /// Set during `forEach`. It gets the bytes in place of the waiter.
  private var consumer: (@Sendable (ByteBuffer) -> Void)?
  /// Set while `collect` waits. The waiter is then resumed only at the end.
  private var collector: BodyCollector?
  /// Who pays for the collector's bytes.
  private var payer: (budget: UploadBudget, owner: Substring)?
  /// A client's body exists before its head, so it gets the length later.
  var contentLength: Int?

  /// Bytes that may wait for the reader.
  private static let high = 128 << 10
  private static let joinedChunkBytes = 1024

  /// A body that is whole. It is meant for tests and for messages of one's own.
  package init(_ bytes: [UInt8] = []) {
    (loop, contentLength) = (nil, bytes.count)
    if !bytes.isEmpty { chunks.append(bytes) }
    end = .success(())
  }

  init(loop: any EventLoop, contentLength: Int? = nil) {
    self.loop = loop
    self.contentLength = contentLength
  }

  deinit {
    if end == nil, let onAbandon { loop?.run(onAbandon) }
  }

  var hasEnded: Bool { end != nil }
  var bufferedBytes: Int { buffered }

  // MARK: For the connection, on the loop

  /// Copies the bytes only if they have to wait for the reader.
  func feed(buffer: ByteBuffer) {
    if let consumer, waiter != nil { return consumer(buffer) }
    if collector != nil { return buffer.withUnsafeReadableBytes(join) }
    feed(buffer.getBytes(at: buffer.readerIndex, length: buffer.readableBytes) ?? [])
  }

  func feed(_ bytes: [UInt8]) {
    guard end == nil, !bytes.isEmpty else { return }
    if collector != nil { return bytes.withUnsafeBytes(join) }
    if let waiting = waiter.take() {
      waiting.resume(returning: bytes)
      return
    }
    // A peer that sends single bytes must not cost an allocation for each.
    if !chunks.isEmpty, chunks[chunks.count - 1].count + bytes.count <= Self.joinedChunkBytes {
      chunks[chunks.count - 1] += bytes
    } else {
      chunks.append(bytes)
    }
    buffered += bytes.count
    if !isHeld, buffered > Self.high {
      isHeld = true
      onDemand?(false)
    }
  }

  func finish() { close(.success(())) }
  func fail(_ error: WebError) { close(.failure(error)) }

  private func close(_ result: Result<Void, WebError>) {
    guard end == nil else { return }
    end = result
    onDemand = nil
    onAbandon = nil
    endWait(result.mapError { $0 })
  }

  private func endWait(_ result: Result<Void, any Error>) {
    if isCharged, let payer { payer.budget.release(ObjectIdentifier(self), of: payer.owner) }
    let collected = collector.take()
    waiter.take()?.resume(with: result.map { collected?.bytes })
  }

  private func join(_ bytes: UnsafeRawBufferPointer) {
    if collector?.append(bytes) == false { return endWait(.failure(WebError.bodyTooLarge)) }
    guard isCharged, let payer, let loop, let count = collector?.count else { return }
    payer.budget.charge(count, for: ObjectIdentifier(self), of: payer.owner) {
      loop.execute { self.endWait(.failure(UploadBudget.Exceeded())) }
    }
  }

  private var isCharged: Bool { (collector?.count ?? 0) > BufferAccount.allowance }

  // MARK: For the reader

  /// Makes a later `collect` count against `budget`. It may then throw `UploadBudget.Exceeded`.
  package func charge(to budget: UploadBudget, as owner: Substring) {
    loop?.run { self.payer = (budget, owner) }
  }

  /// The next bytes, none after the end. Throws when the other side went away before it, or the task was
  /// cancelled.
  package func next() async throws -> [UInt8]? {
    guard let loop else { return chunks.popFirst() }
    return try await wait(on: loop) { self.take($0) }
  }

  private func wait(on loop: any EventLoop, _ begin: @escaping @Sendable (Waiter) -> Void) async throws
    -> [UInt8]?
  {
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        loop.run {
          guard self.waiter == nil else {
            return continuation.resume(throwing: WebError.malformed("two readers of one body"))
          }
          begin(continuation)
        }
        // Whoever cancelled the task before there was a waiter found none.
        if Task.isCancelled { leave(loop) }
      }
    } onCancel: {
      leave(loop)
    }
  }

  /// Passes the rest of the body to `consume`, in order and one call at a time. Where it can, it calls it from the
  /// event loop as the bytes arrive, without a copy and without waking the task.
  package func forEach(_ consume: @escaping @Sendable (ByteBuffer) -> Void) async throws {
    loop?.run { self.consumer = consume }
    defer { loop?.run { self.consumer = nil } }
    while let chunk = try await next() { consume(ByteBuffer(bytes: chunk)) }
  }

  private func leave(_ loop: any EventLoop) {
    loop.execute { self.endWait(.failure(CancellationError())) }
  }

  private func take(_ continuation: Waiter) {
    if let chunk = chunks.popFirst() {
      buffered -= chunk.count
      if isHeld, buffered <= Self.high / 2 {
        isHeld = false
        onDemand?(true)
      }
      continuation.resume(returning: chunk)
      return
    }
    switch end {
    case .success: continuation.resume(returning: nil)
    case .failure(let error): continuation.resume(throwing: error)
    case nil:
      waiter = continuation
      onDemand?(true)
    }
  }

  private func takeAll(upTo limit: Int, _ continuation: Waiter) {
    (waiter, collector) = (continuation, BodyCollector(limit: limit, contentLength: contentLength))
    while collector != nil, let chunk = chunks.popFirst() {
      buffered -= chunk.count
      chunk.withUnsafeBytes(join)
    }
    guard collector != nil else { return }
    if let end { return endWait(end.mapError { $0 }) }
    isHeld = false
    onDemand?(true)
  }

  /// Who stops in the middle of a body must not hold for ever what was set aside for the request.
  private static let stallTimeout = TimeAmount.seconds(60)

  /// All of it, at most `limit` bytes. Throws when it isn't whole within a minute.
  package func collect(upTo limit: Int) async throws -> [UInt8] {
    guard let loop else {
      let bytes = chunks.popFirst() ?? []
      guard bytes.count <= limit else { throw WebError.bodyTooLarge }
      return bytes
    }
    // A small body came with its head: nothing is to wait for.
    if loop.inEventLoop, case .success = end, chunks.count <= 1, buffered <= limit {
      buffered = 0
      return chunks.popFirst() ?? []
    }
    var timer: Scheduled<Void>?
    if !loop.inEventLoop || end == nil {
      timer = loop.scheduleTask(in: Self.stallTimeout) { self.fail(.timeout) }
    }
    defer { timer?.cancel() }
    return try await wait(on: loop) { self.takeAll(upTo: limit, $0) } ?? []
  }

  /// Says that nothing more will be read: a connection that has no end in sight closes.
  package func abandon() {
    guard let loop else { return }
    loop.run {
      let told = self.onAbandon.take()
      self.chunks.removeAll()
      self.buffered = 0
      self.close(.failure(.disconnected))
      told?()
    }
  }
}
