import Bytes
import KubeStorage
import Synchronization
import TestSupport
import Testing

@testable import WatchCache

struct VirtualRuntime: CacheRuntime {
  let time = VirtualScheduler()
  private let origin = ContinuousClock.now

  var now: ContinuousClock.Instant { origin + time.elapsed }
  var executor: (any TaskExecutor)? { time }

  func sleep(until deadline: ContinuousClock.Instant) async throws {
    try await time.sleep(for: deadline - now)
  }
  func jitter() -> Double { 0.5 }
}

/// Collects what closures report.
final class Recorder<Value: Sendable>: Sendable {
  private let recorded = Mutex<[Value]>([])

  var values: [Value] { recorded.withLock { $0 } }

  func add(_ value: Value) { recorded.withLock { $0.append(value) } }
}

extension VirtualTask {
  var failure: CacheFailure? { error as? CacheFailure }
}

/// A client that reads its watch to the end.
struct WatchClient {
  fileprivate let time: VirtualScheduler
  fileprivate let recorder: Recorder<[CacheEvent]>
  let task: VirtualTask<Void>

  var batches: [[CacheEvent]] {
    time.run()
    return recorder.values
  }

  var texts: [String] { batches.joined().compactMap(\.text) }
  var revisions: [Int64] { batches.joined().map(\.revision) }
  var failure: CacheFailure? { task.failure }
}

/// A cache of `Things` over a `MemoryStore`, in virtual time. At its end it checks that the cache leaves nothing behind.
final class TestCache {
  let runtime = VirtualRuntime()
  let store = MemoryStore()
  let refusals = Recorder<String>()
  let cache: StoreCache

  init(hasIndex: Bool = true, _ configure: (inout CacheLimits) -> Void = { _ in }) {
    var limits = CacheLimits()
    configure(&limits)
    cache = StoreCache(
      store: store, prefix: Things.prefix, indexedField: hasIndex ? "node" : nil, limits: limits,
      runtime: runtime,
      attributes: Things.attributes, onRefusal: refusals.add)
  }

  deinit {
    store.holdUp(false)
    for call in [MemoryStore.Call.page, .watch, .revision] { store.resume(call) }
    time.run()
    cache.stop()
    time.run()
    let (timers, watches) = (time.timers, store.openWatches)
    #expect(timers == [] && watches == 0)
  }

  var time: VirtualScheduler { runtime.time }
  var model: Model { Model(store.content.withLock { $0.log }) }

  /// Returns the store's calls since the last time.
  @discardableResult
  func calls(after duration: Duration = .zero) -> [String] {
    time.advance(by: duration)
    return store.takeCalls()
  }

  func load() {
    cache.start()
    calls()
  }

  @discardableResult
  func put(_ name: String = "a/1", _ value: String? = "x||") -> Int64 { put([name], value) }

  @discardableResult
  func put(_ names: [String], _ value: String? = "x||") -> Int64 {
    defer { time.run() }
    return store.put(names.map { "/things/" + $0 }, value)
  }

  /// Raises the store's revision without a change that the cache would get.
  @discardableResult
  func putOther() -> Int64 { store.put("/others/1", "") }

  /// Writes a history in which every scope sees objects come, change and go, also several in one revision.
  func putRandomly(_ count: Int, _ random: inout SplitMix64) {
    let values = [nil, nil, "x|n1|", "y|n1|", "x|n2|", "y|n2|", "x||", "broken"]
    for _ in 0..<count {
      let names = ["a/1", "a/10", "a/2", "b/1", "b/2"].shuffled(using: &random).prefix(1 + random.below(2))
      put(Array(names), values[random.below(values.count)])
      if random.chance(0.2) { putOther() }
    }
  }

  func get(_ version: VersionMatch, _ name: String = "a/1") -> VirtualTask<
    (object: CachedObject?, revision: Int64)
  > {
    time.start { [cache] in try await cache.get(Things.prefix + name.utf8, version: version) }
  }

  func list(
    _ version: VersionMatch, _ scope: CacheScope = Things.scope(), limit: Int = 0, from key: [UInt8]? = nil
  ) -> VirtualTask<ListPage> {
    let request = ListRequest(scope: scope, version: version, limit: limit, continueKey: key)
    return time.start { [cache] in try await cache.list(request) }
  }

  /// Opens a watch without reading it.
  func open(_ start: WatchRequest.Start = .after(0)) -> VirtualTask<any CacheWatcher> {
    time.start { [cache] in
      try await cache.watch(WatchRequest(scope: Things.scope(), start: start, bookmarks: false))
    }
  }

  func read(_ open: @escaping @Sendable () async throws -> any CacheWatcher) -> WatchClient {
    let recorder = Recorder<[CacheEvent]>()
    let task = time.start {
      let watcher = try await open()
      while let events = try await watcher.next() { recorder.add(events) }
    }
    return WatchClient(time: time, recorder: recorder, task: task)
  }

  func watch(
    _ start: WatchRequest.Start = .after(0), _ scope: CacheScope = Things.scope(),
    _ configure: (inout WatchRequest) -> Void = { _ in }
  ) -> WatchClient {
    var request = WatchRequest(scope: scope, start: start, bookmarks: false)
    configure(&request)
    return read { [cache, request] in try await cache.watch(request) }
  }
}

final class CountingLimiter: CatchUpLimiter {
  /// The number of events of each selection.
  let selections = Recorder<Int>()
  let steps = Recorder<Void>()
  private let hasRoom: Bool

  init(hasRoom: Bool = true) { self.hasRoom = hasRoom }

  func select(_ events: () -> [CacheEvent]) -> [CacheEvent] {
    let events = events()
    selections.add(events.count)
    return events
  }

  func replay(_ step: () async -> Void) async -> Bool {
    steps.add(())
    if hasRoom { await step() }
    return hasRoom
  }
}
