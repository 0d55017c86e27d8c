import KubeStorage
import Synchronization
import Testing

@testable import WatchCache

private final class CountingLimiter: CatchUpLimiter {
  let counts = Mutex((selections: 0, steps: 0))
  private let hasRoom: Bool

  init(hasRoom: Bool) { self.hasRoom = hasRoom }

  func select(_ events: () -> [CacheEvent]) -> [CacheEvent] {
    counts.withLock { $0.selections += 1 }
    return events()
  }

  func replay(_ step: () async -> Void) async -> Bool {
    counts.withLock { $0.steps += 1 }
    if hasRoom { await step() }
    return hasRoom
  }
}

@Suite("Changes that the window has evicted", .timeLimit(.minutes(1)))
struct ReplayTests {
  @Test("reach a watcher that resumes from before them", arguments: [false, true], [300, 8 << 20])
  func replay(isLoadedLate: Bool, windowBytes: Int) async throws {
    let store = MemoryStore()
    var limits = CacheLimits()
    (limits.windowEvents, limits.windowBytes) = (8, windowBytes)
    let cache = StoreCache(store: store, prefix: Things.prefix, limits: limits, attributes: Things.attributes)
    defer { cache.stop() }
    let keys = ["/things/a/1", "/things/a/10", "/things/b/1"]
    for key in keys { store.put(key, "x||") }
    let start = store.revision
    if !isLoadedLate { _ = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent)) }
    for step in 0..<40 {
      let value = "\(step % 4 == 0 ? "y" : "x")||" + String(repeating: "-", count: 60)
      store.put(keys[step % 3], step % 7 == 1 ? nil : value)
    }
    let model = Model(store.content.withLock { $0.log })

    for scope in Things.scopes {
      var request = WatchRequest(scope: scope, start: .after(start), bookmarks: true)
      request.reportsCatchUp = true
      let watcher = try await cache.watch(request)
      var seen: [CacheEvent] = []
      let end = CacheEvent.bookmark(revision: store.revision, endsInitialEvents: false)
      while !seen.contains(end), let more = try await watcher.next() { seen += more }

      #expect(seen.compactMap(\.text) == model.events(scope, after: start))
    }
  }

  @Test("expire no node's watch, and cost its client a step only if they concern that node")
  func nodes() async throws {
    let store = MemoryStore()
    var limits = CacheLimits()
    limits.windowEvents = 2
    let cache = StoreCache(
      store: store, prefix: Things.prefix, indexedField: "node", limits: limits, attributes: Things.attributes
    )
    defer { cache.stop() }
    store.put("/things/a/quiet", "x|quiet|")
    let start = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent)).revision
    for step in 0..<10 { store.put("/things/a/\(step)", "x|busy|") }
    store.put("/things/a/quiet", "y|quiet|")
    _ = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent))
    func resume(_ node: String, _ limiter: CountingLimiter) async throws -> [CacheEvent]? {
      var request = WatchRequest(scope: Things.scope(node: node), start: .after(start), bookmarks: false)
      request.limiter = limiter
      return try await cache.watch(request).next()
    }
    let (quiet, busy) = (CountingLimiter(hasRoom: true), CountingLimiter(hasRoom: true))

    #expect(try await resume("quiet", quiet)?.count == 1)
    #expect(try await resume("busy", busy)?.first?.text == "+/things/a/0=x|busy|@\(start + 1)")

    #expect(quiet.counts.withLock { $0 == (selections: 1, steps: 0) })
    #expect(busy.counts.withLock { $0.steps } == 1)
    await #expect(throws: CacheFailure.tooSlow) { try await resume("busy", CountingLimiter(hasRoom: false)) }
  }

  @Test("concern only their namespace, and expire with the window's time")
  func expiry() {
    var limits = CacheLimits()
    limits.windowEvents = 2
    var state = CacheState(prefix: Things.prefix, limits)
    for revision in Int64(1)...10 {
      let object = StoredObject(
        key: Array("/things/a/1".utf8), value: [], modRevision: revision, createRevision: 1)
      _ = state.apply([.put(CachedObject(object, Things.reader()))], upTo: revision, now: Int(revision))
    }
    let all = Selection(Things.scope())
    #expect(state.window.floor(resuming: all) == 0)
    #expect(state.window.evicted.mayConcern(Selection(Things.scope("/things/a/")), after: 7))
    #expect(!state.window.evicted.mayConcern(Selection(Things.scope("/things/b/")), after: 0))

    state.trim(now: 3 + limits.windowSeconds)
    #expect(state.window.floor(resuming: all) == 3)

    state.trim(now: 10 + limits.windowSeconds)
    #expect(state.window.floor(resuming: all) == 8)
    #expect(state.window.nextTrim == nil)
  }
}
