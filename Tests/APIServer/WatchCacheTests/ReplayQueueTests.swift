import KubeStorage
import Synchronization
import Testing

@testable import WatchCache

private func poll(until condition: () -> Bool) async throws {
  while !condition() { try await Task.sleep(for: .milliseconds(1)) }
}

/// Time passes only when the test says so.
private final class SteppedRuntime: CacheRuntime {
  private let time = Mutex(ContinuousClock.now)

  var now: ContinuousClock.Instant { time.withLock { $0 } }
  var executor: (any TaskExecutor)? { nil }

  func advance(by duration: Duration) { time.withLock { $0 += duration } }
  func sleep(until deadline: ContinuousClock.Instant) async throws { try await poll { now >= deadline } }
  func jitter() -> Double { 1 }
}

@Suite("Replays from a slow store", .timeLimit(.minutes(1)))
final class ReplayQueueTests: Sendable {
  private let store = MemoryStore()
  private let runtime = SteppedRuntime()
  private let cache: StoreCache
  private let start: Int64

  /// The window has evicted 40 deletions in five namespaces, and the store's watches are held up.
  init() async throws {
    var limits = CacheLimits()
    (limits.windowEvents, limits.windowBytes) = (1000, 200)
    cache = StoreCache(
      store: store, prefix: Things.prefix, limits: limits, runtime: runtime, attributes: Things.attributes)
    let keys = (0..<40).map { "/things/\($0 % 5)/\($0)" }
    for key in keys { store.put(key, "x||") }
    start = store.put("/things/0/kept", "x||")
    cache.start()
    try await poll { cache.isReady }
    for key in keys { store.put(key, nil) }
    store.put("/things/z/large", "x||" + String(repeating: "-", count: 300))
    store.put("/things/z/large", nil)
    try await poll { cache.state.withLock { $0.window.floor } == store.revision }
    store.holdUp(true)
  }

  deinit {
    store.holdUp(false)
    cache.stop()
  }

  private var waiting: Int { cache.history.withLock { $0.replays.waiting.count } }
  private var running: Int { store.content.withLock { $0.watches.count } - 1 }

  private func resume(_ path: String = "/things/", skipping: Int64 = 0) -> Task<[String]?, any Error> {
    let request = WatchRequest(scope: Things.scope(path), start: .after(start + skipping), bookmarks: false)
    return Task { [cache] in try await cache.watch(request).next()?.compactMap(\.text) }
  }

  @Test func `waiting watchers share a step, each from its own revision`() async throws {
    let reads = store.content.withLock { $0.pageReads }
    let first = resume()
    try await poll { running == 1 }
    let others = (1...3).map { resume(skipping: $0) }
    try await poll { waiting == 3 }

    store.holdUp(false)

    let events = try #require(try await first.value)
    #expect(events.count > 16)
    #expect(
      Model(store.content.withLock { $0.log }).events(Things.scope(), after: start).starts(with: events))
    for (skipped, other) in zip(1..., others) {
      #expect(try await other.value == Array(events.dropFirst(skipped)))
    }
    #expect(store.content.withLock { $0.pageReads } - reads == events.count)
  }

  @Test func `a fifth namespace waits for a place`() async throws {
    let watches = (0..<5).map { resume("/things/\($0)/") }
    try await poll { running + waiting == 5 }
    #expect(waiting == 1)

    store.holdUp(false)

    for watch in watches { #expect(try await watch.value?.count == 8) }
  }

  @Test func `a cancelled watcher ends at once`() async throws {
    let watches = [resume("/things/1/"), resume("/things/1/")]
    try await poll { running == 1 && waiting == 1 }

    for watch in watches { watch.cancel() }

    for watch in watches { #expect(try await watch.value == nil) }
    #expect(waiting == 0)
  }

  @Test func `a watcher that gets no turn expires`() async throws {
    let other = Subscriber(Selection(Things.scope()), after: start, CacheLimits())
    _ = cache.history.withLock { $0.replays.admit(.init(subscriber: other, partition: [], start: 0, end: 1)) }
    let watch = resume()
    try await poll { waiting == 1 }

    try await poll {
      runtime.advance(by: .milliseconds(100))
      return waiting == 0
    }

    let failure = await #expect(throws: CacheFailure.self) { try await watch.value }
    #expect(failure == .expired(requested: start, oldest: store.revision))
  }

  @Test func `an unchanged key resumes without the store`() async throws {
    let selection = Selection(Things.scope("/things/0/kept", isSingleKey: true))
    let subscriber = Subscriber(selection, after: start, CacheLimits(), isResuming: true)

    await cache.replay(to: subscriber, after: start)

    let reached: Int64? = if case .behind(let revision) = subscriber.turn() { revision } else { nil }
    #expect(reached == store.revision)
  }

  @Test(arguments: [true, false])
  func `a late batch is awaited while the store still has its revision`(hasRevision: Bool) async throws {
    let (cache, start, end) = (cache, start, store.revision + (hasRevision ? 0 : 1))
    let step = Task { try await cache.storedChanges(Things.prefix, after: start, upTo: end).changes.count }
    try await poll { running == 1 }

    try await poll {
      runtime.advance(by: StoreCache.askAgain)
      return store.content.withLock { $0.revisionReads } >= 2 || running == 0
    }
    store.holdUp(false)

    #expect(((try? await step.value) ?? 0 > 0) == hasRevision)
  }

  @Test func `a step lasts as long as changes arrive`() async throws {
    store.holdUp(false)
    let (cache, revision) = (cache, store.revision)
    async let step = cache.storedChanges(Things.prefix, after: revision, upTo: revision + 80)

    for _ in 0..<80 {
      runtime.advance(by: StoreCache.askAgain)
      try await Task.sleep(for: .milliseconds(3))
      store.put("/things/0/kept", "")
      try await poll { cache.state.withLock { $0.revision } == store.revision }
    }

    #expect(try await step.changes.count == 80)
  }
}
