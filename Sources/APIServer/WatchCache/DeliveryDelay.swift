internal import KubeStorage

/// Passes on the results of a source in order, each a fixed time after it arrived.
///
/// A task of its own reads ahead without a limit, so the delay does not lower the throughput. That is
/// acceptable only because tests alone set `CacheLimits.deliveryDelay`.
private struct DelayLine<Value: Sendable, Failure: Error>: Sendable {
  private struct Item: Sendable {
    let due: ContinuousClock.Instant
    let result: Result<Value, Failure>
  }

  private let runtime: any CacheRuntime
  private let items: AsyncStream<Item>
  private let input: AsyncStream<Item>.Continuation

  /// Reads `source` until it fails or returns nil.
  init(
    _ delay: Duration, on runtime: any CacheRuntime,
    source: @escaping @Sendable () async -> Result<Value, Failure>?
  ) {
    let (items, input) = AsyncStream.makeStream(of: Item.self)
    self.runtime = runtime
    self.items = items
    self.input = input
    let reader = Task.detached(executorPreference: runtime.executor) {
      while let result = await source() {
        input.yield(Item(due: runtime.now + delay, result: result))
        if case .failure = result { break }
      }
      input.finish()
    }
    input.onTermination = { _ in reader.cancel() }
  }

  /// Returns nil after the last result, and when the calling task is cancelled.
  func next() async -> Result<Value, Failure>? {
    var iterator = items.makeAsyncIterator()
    guard let item = await iterator.next() else { return nil }
    if item.due > runtime.now { try? await runtime.sleep(until: item.due) }
    return Task.isCancelled ? nil : item.result
  }

  func close() { input.finish() }
}

/// Delays what the store delivers to a cache.
struct DelayedStoreWatch: StoreWatch {
  private let base: any StoreWatch
  private let line: DelayLine<StoreWatchEvent, StoreFailure>

  init(_ base: any StoreWatch, by delay: Duration, on runtime: any CacheRuntime) {
    self.base = base
    line = DelayLine(delay, on: runtime) { () async -> Result<StoreWatchEvent, StoreFailure>? in
      do throws(StoreFailure) { return .success(try await base.next()) } catch { return .failure(error) }
    }
  }

  func next() async throws(StoreFailure) -> StoreWatchEvent {
    guard let result = await line.next() else { throw .cancelled }
    return try result.get()
  }

  func requestProgress() async { await base.requestProgress() }

  func cancel() {
    line.close()
    base.cancel()
  }
}

/// Delays what a cache delivers to a `CacheConsumer`, which has no outlet.
struct DelayedCacheWatcher: CacheWatcher {
  private let base: any CacheWatcher
  private let line: DelayLine<[CacheEvent], CacheFailure>

  init(_ base: any CacheWatcher, by delay: Duration, on runtime: any CacheRuntime) {
    self.base = base
    line = DelayLine(delay, on: runtime) { () async -> Result<[CacheEvent], CacheFailure>? in
      do throws(CacheFailure) {
        guard let events = try await base.next() else { return nil }
        return .success(events)
      } catch {
        return .failure(error)
      }
    }
  }

  func next(outlet: EventOutlet?) async throws(CacheFailure) -> [CacheEvent]? {
    guard let result = await line.next() else { return nil }
    return try result.get()
  }

  func cancel() { base.cancel() }
}
