import KubeStorage
import Synchronization
import Testing

@testable import WatchCache

@Suite("The barrier of watch caches", .timeLimit(.minutes(2)))
struct CacheBarrierTests {
  /// Counts the objects that a consumer has seen being added.
  private final class Counter: Sendable {
    private let count = Mutex(0)

    var value: Int { count.withLock { $0 } }

    /// Processes events as an informer does, until the task is cancelled.
    func run(_ consumer: CacheConsumer, scope: CacheScope) async {
      while !Task.isCancelled {
        count.withLock { $0 = 0 }
        let request = WatchRequest(scope: scope, start: .state(.any, endBookmark: true), bookmarks: true)
        guard let watcher = try? await consumer.watch(request) else { return }
        while let events = try? await watcher.next() {
          for event in events {
            if case .added = event { count.withLock { $0 += 1 } }
            if case .bookmark(let revision, _) = event { consumer.recordProcessed(upTo: revision) }
          }
        }
        watcher.cancel()
      }
    }
  }

  private let store = MemoryStore()

  private func makeCache(delay: Duration? = nil) -> StoreCache {
    var limits = CacheLimits()
    limits.deliveryDelay = delay
    return StoreCache(store: store, prefix: Things.prefix, limits: limits, attributes: Things.attributes)
  }

  private func barrier(_ cache: StoreCache, timeout: Duration = .seconds(60)) async throws
    -> CacheBarrier.Outcome
  {
    try await CacheBarrier.wait(for: { [cache] }, in: store, until: ContinuousClock.now + timeout)
  }

  @Test("a consumer has processed every earlier write when it returns", arguments: [false, true])
  func consumerIsSynced(isDelayed: Bool) async throws {
    // given a consumer of one namespace
    let cache = makeCache(delay: isDelayed ? Duration.milliseconds(20) : nil)
    defer { cache.stop() }
    let (consumer, counter) = (CacheConsumer(name: "counter", of: cache), Counter())
    let task = Task { await counter.run(consumer, scope: Things.scope("/things/a/")) }
    defer { task.cancel() }
    for number in 1...10 {
      // when the latest write is one that neither it nor the cache receives
      store.put("/things/a/\(number)", "x||")
      let revision = store.put("/others/1", "\(number)")
      let outcome = try await barrier(cache)
      // then
      #expect(outcome == CacheBarrier.Outcome(revision: revision, lagging: []))
      #expect(counter.value == number)
    }
  }

  @Test("at the deadline it names the cache or the consumer that lags")
  func namesWhatLags() async throws {
    let cache = makeCache()
    defer { cache.stop() }
    cache.start()
    _ = try await barrier(cache)

    let consumer = CacheConsumer(name: "idle", of: cache)
    let withConsumer = try await barrier(cache, timeout: .milliseconds(20))
    #expect(withConsumer.lagging == ["idle"])
    consumer.close()

    store.holdUp(true)
    store.put("/things/a/1", "x||")
    let heldUp = try await barrier(cache, timeout: .milliseconds(20))
    #expect(heldUp.lagging == ["the watch cache of /things/"])
  }

  @Test("it waits neither for a cache that never started nor for one that stops meanwhile")
  func stoppedCache() async throws {
    let cache = makeCache()
    let unstarted = try await barrier(cache)
    #expect(unstarted.lagging.isEmpty)

    cache.start()
    _ = try await barrier(cache)
    store.holdUp(true)
    store.put("/things/a/1", "x||")
    let waiting = Task { try await barrier(cache) }
    while !cache.gate.hasWaiters { try await Task.sleep(for: .milliseconds(1)) }
    cache.stop()
    let stopped = try await waiting.value
    #expect(stopped.lagging.isEmpty)
  }

  @Test("after the store was restored from a backup, it waits for the cache to load again")
  func restoredStore() async throws {
    let cache = makeCache()
    defer { cache.stop() }
    let backup = store.put("/things/a/1", "x||")
    store.put("/things/a/2", "x||")
    cache.start()
    _ = try await barrier(cache)

    store.setBack(to: backup)
    let outcome = try await barrier(cache)
    #expect(outcome == CacheBarrier.Outcome(revision: backup, lagging: []))
    #expect(cache.figures.objects == 1)
  }

  @Test("with a delivery delay, a write reaches the cache no sooner than that")
  func delay() async throws {
    let cache = makeCache(delay: .milliseconds(50))
    defer { cache.stop() }
    cache.start()
    _ = try await barrier(cache)

    let start = ContinuousClock.now
    store.put("/things/a/1", "x||")
    _ = try await barrier(cache)
    let elapsed = ContinuousClock.now - start
    #expect(elapsed >= Duration.milliseconds(50))
    #expect(cache.figures.objects == 1)
  }
}
