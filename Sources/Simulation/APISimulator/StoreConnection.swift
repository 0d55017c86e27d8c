internal import Bytes
internal import KubeStorage

/// One API server's way to the store, in place of `EtcdStore`. Its writes go through the real `StoreWriter`.
final class StoreConnection: ObjectStore, WriteTransport, @unchecked Sendable {
  let model: StoreModel
  let runtime: VirtualRuntime
  /// So many of the next writes lose their responses.
  var lostResponses = 0
  /// So many of the next writes fail, and reach the store seconds later or never.
  var lostRequests = 0
  var slowUntil: ContinuousClock.Instant
  /// Watches deliver nothing until then.
  var stalledUntil: ContinuousClock.Instant
  /// A watch fails if this has changed since it began.
  private(set) var watchGeneration = 0
  private let epoch: WriteEpoch
  private var random: SplitMix64

  init(_ model: StoreModel, _ runtime: VirtualRuntime, random: SplitMix64) {
    self.model = model
    self.runtime = runtime
    self.random = random
    epoch = WriteEpoch(prefix: "/registry", writer: self.random.next())
    epoch.record(revision: model.revision)
    slowUntil = runtime.now
    stalledUntil = runtime.now
  }

  func breakWatches() {
    watchGeneration += 1
    model.wakeWatches()
  }

  /// Takes the time of one message.
  func travel() async {
    await runtime.pause(random.duration(upToMilliseconds: runtime.now < slowUntil ? 400 : 10))
  }

  private func call<Value>(_ body: () throws(StoreFailure) -> Value) async throws(StoreFailure) -> Value {
    await travel()
    let (value, revision) = (try body(), model.revision)
    await travel()
    epoch.record(revision: revision)
    return value
  }

  func send(_ transaction: WriteTransaction, _ delivery: TransactionDelivery) async -> TransactionResult {
    // A repeatable transaction fails only if all members do.
    let isExposed = delivery != .repeatable || random.chance(0.3)
    await travel()
    if isExposed, lostRequests > 0 {
      lostRequests -= 1
      if random.chance(0.15) { return .failed(.notWritten("the member has no leader")) }
      let delay = random.duration(upToMilliseconds: random.pick([20, 3000]))
      if random.chance(0.7) {
        runtime.spawn { [self] in
          await runtime.pause(delay)
          _ = model.apply(transaction)
        }
      }
      return .lost(cause: "the request was lost")
    }
    let (result, revision) = (model.apply(transaction), model.revision)
    await travel()
    if isExposed, lostResponses > 0 {
      lostResponses -= 1
      return .lost(cause: "the response was lost")
    }
    epoch.record(revision: revision)
    return result
  }

  func findReceipt(_ id: WriteID, since: Int64) async throws(StoreFailure) -> Int64? {
    try await call { () throws(StoreFailure) in model.beginEpoch() }
    if random.chance(0.1) { throw .unavailable("the watch timed out") }
    return try await call { () throws(StoreFailure) in try model.receipt(id, since: since) }
  }

  private var writer: StoreWriter { StoreWriter(self, epoch: epoch) }

  func get(_ key: [UInt8]) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    try await call { () throws(StoreFailure) in (object: model.object(key), revision: model.revision) }
  }

  func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage {
    try await call { () throws(StoreFailure) in
      try model.page(prefix: prefix, from: startKey, limit: limit, revision: revision)
    }
  }

  func currentRevision() async throws(StoreFailure) -> Int64 {
    try await call { () throws(StoreFailure) in model.revision }
  }

  func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) async throws(StoreFailure) -> WriteOutcome {
    try await writer.commit(StoreWrite(key: key, value: value, modRevision: 0))
  }

  func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    try await writer.commit(StoreWrite(key: key, value: value, modRevision: modRevision))
  }

  func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome {
    try await writer.commit(StoreWrite(key: key, value: nil, modRevision: modRevision))
  }

  func commit(_ write: StoreWrite, if condition: WriteCondition) throws(StoreFailure) -> WriteOutcome? {
    throw .refused("the clients of this simulation have no fences")
  }

  /// The model holds one resource, so every change has the prefix.
  func watch(prefix: [UInt8], after revision: Int64) -> any StoreWatch { ModelWatch(self, after: revision) }
}

private final class ModelWatch: StoreWatch, @unchecked Sendable {
  private let connection: StoreConnection
  private let generation: Int
  private var reached: Int64
  private var wantsProgress = false
  private var isCancelled = false

  init(_ connection: StoreConnection, after revision: Int64) {
    self.connection = connection
    generation = connection.watchGeneration
    reached = revision
  }

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    let model = connection.model
    while true {
      await connection.runtime.pause(connection.stalledUntil - connection.runtime.now)
      if isCancelled { throw .cancelled }
      if generation != connection.watchGeneration { throw .unavailable("the watch broke") }
      if reached < model.compacted { throw .compacted(oldest: model.compacted) }
      let changes = Array(model.changes(after: reached))
      if changes.isEmpty, !wantsProgress {
        await model.waitForNews()
        continue
      }
      if changes.isEmpty { wantsProgress = false }
      reached = changes.last?.object.modRevision ?? model.revision
      await connection.travel()
      return changes.isEmpty ? .progress(revision: reached) : .changes(changes, revision: reached)
    }
  }

  func requestProgress() {
    wantsProgress = true
    connection.model.wakeWatches()
  }

  func cancel() {
    isCancelled = true
    connection.model.wakeWatches()
  }
}
