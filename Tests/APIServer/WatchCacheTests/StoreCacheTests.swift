import KubeStorage
import Synchronization
import Testing

@testable import WatchCache

/// The cache over a store whose watches fail, lag and lose their history.
@Suite("A cache in step with its store", .timeLimit(.minutes(2)))
struct StoreCacheTests {
  let store = MemoryStore()

  func makeCache(_ limits: CacheLimits = CacheLimits()) -> StoreCache {
    StoreCache(
      store: store, prefix: Things.prefix, indexedField: "node", limits: limits, attributes: Things.attributes
    )
  }

  func model() -> Model { Model(store.content.withLock { $0.log }) }

  /// Events until one is of `revision` or later.
  func read(_ watcher: any CacheWatcher, until revision: Int64) async throws -> [CacheEvent] {
    var events: [CacheEvent] = []
    while (events.last?.revision ?? 0) < revision, let more = try await watcher.next() { events += more }
    return events
  }

  func texts(_ page: ListPage) -> [String] { page.items.map { Model.text("+", $0.stored, $0.modRevision) } }

  @Test("a large cache keeps differences, and serves the whole objects")
  func differences() async throws {
    // given objects that are there at the start, and one that comes later
    let common = (0..<200).map(String.init).joined()
    for number in 0..<4 { store.put("/things/a/\(number)", "x|n\(number)|\(common)") }
    var limits = CacheLimits()
    limits.wholeBytes = 0
    let cache = makeCache(limits)
    defer { cache.stop() }
    _ = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent))
    store.put("/things/a/4", "x|n4|\(common)")
    var scope = Things.scope()
    scope.preselects = { $0.field("node") != Array("n1".utf8) }

    let page = try await cache.list(ListRequest(scope: scope, version: .consistent))

    #expect(page.items.map(\.value) == [0, 2, 3, 4].map { Array("x|n\($0)|\(common)".utf8) })
    #expect(page.remaining == nil)
  }

  @Test("every watcher that resumes sees each event once, in order, whatever breaks meanwhile")
  func nothingLostOrDoubled() async throws {
    // given two replicas, and watchers that change between them whenever they are cut off
    for number in 0..<40 { store.put("/things/a/\(number)", "x|n1|first") }
    var limits = CacheLimits()
    limits.bookmarkSeconds = 1
    let caches = [makeCache(limits), makeCache(limits)]
    let start: Int64 = 30
    let end = store.revision + 500
    try await withThrowingTaskGroup(of: (CacheScope, [String]).self) { group in
      for (number, scope) in (Things.scopes + Things.scopes).enumerated() {
        group.addTask {
          (scope, await history(scope, after: start, from: caches, seed: UInt64(number)) { end })
        }
      }
      // when the store writes, and its watches break all the time
      for round in 0..<500 {
        let name = "/things/\(round % 3 == 0 ? "a" : "b")/\(round % 7)"
        store.put(name, ["x|n1|\(round)", "y|n2|\(round)", "y|n1|\(round)"][round % 3])
        if round % 50 == 49 { store.breakWatches() }
        if round % 20 == 0 { try await Task.sleep(for: .milliseconds(1)) }
      }
      // then
      let model = model()
      for try await (scope, seen) in group { #expect(seen == model.events(scope, after: start)) }
    }
    for cache in caches { cache.stop() }
  }

  @Test("pages of a list are all of one revision, from the cache, from the store, until that has lost it")
  func pages() async throws {
    for number in 10..<40 { store.put("/things/a/\(number)", number % 2 == 0 ? "x||" : "y||") }
    var limits = CacheLimits()
    limits.windowEvents = 5
    let cache = makeCache(limits)
    for scope in [Things.scope(), Things.scope(label: "x")] {
      let first = try await cache.list(ListRequest(scope: scope, version: .consistent, limit: 4))
      let expected = model().state(scope, at: first.revision)
      var listed = texts(first)
      var next = first.continueKey
      #expect(first.remaining == (scope.matches == nil ? Int64(expected.count - 4) : nil))
      // when objects change between the pages, at first fewer than the window holds
      while let key = next {
        for number in 0..<2 { store.put("/things/a/\(39 - number)", "z||\(listed.count)") }
        _ = try await cache.list(ListRequest(scope: scope, version: .consistent))
        let page = try await cache.list(
          ListRequest(scope: scope, version: .exact(first.revision), limit: 4, continueKey: key))
        #expect(page.revision == first.revision)
        listed += texts(page)
        next = page.continueKey
      }
      #expect(listed == expected)
      store.compact(store.revision)
      await #expect(throws: CacheFailure.expired(requested: first.revision, oldest: store.revision)) {
        try await cache.list(
          ListRequest(scope: scope, version: .exact(first.revision), limit: 4, continueKey: first.continueKey)
        )
      }
    }
    cache.stop()
  }

  @Test("a watch goes on from before the cache began, as long as the store knows what happened")
  func reachesBack() async throws {
    // given a history that a new replica hasn't seen
    let start = store.put("/things/a/1", "x|n1|")
    for round in 0..<80 {
      store.put(
        "/things/\(round % 3 == 0 ? "a" : "b")/\(round % 5)",
        round % 11 == 10 ? nil : "\(round % 2 == 0 ? "x" : "y")|n\(round % 4)|\(round)")
    }
    let cache = makeCache()
    _ = try await cache.list(ListRequest(scope: Things.scope(), version: .any))
    // when watchers come with versions from another
    let last = store.put("/things/a/1", "x|n1|last")
    let model = model()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for scope in Things.scopes where !model.events(scope, after: last - 1).isEmpty {
        for start in [start, start + 7, start + 40] {
          group.addTask {
            let watcher = try await cache.watch(
              WatchRequest(scope: scope, start: .after(start), bookmarks: false))
            // then they miss nothing
            let seen = try await read(watcher, until: last)
            #expect(seen.compactMap(\.text) == model.events(scope, after: start))
          }
        }
      }
      try await group.waitForAll()
    }
    cache.stop()
    // and where it is lost, they are told
    store.compact(last)
    let newer = makeCache()
    await #expect(throws: CacheFailure.expired(requested: start, oldest: last)) {
      try await newer.watch(WatchRequest(scope: Things.scope(), start: .after(start), bookmarks: false))
    }
    newer.stop()
  }

  @Test("watchers are cut off when the store lost what they would have missed")
  func compactedFeed() async throws {
    store.put("/things/a/1", "x||")
    let cache = makeCache()
    let watcher = try await cache.watch(
      WatchRequest(scope: Things.scope(), start: .state(.any, endBookmark: true), bookmarks: true))
    #expect(try await read(watcher, until: 2).count == 2)
    store.holdUp(true)
    store.put("/things/a/1", nil)
    let last = store.put("/things/a/2", "x||")
    store.compact(last)
    store.holdUp(false)
    store.breakWatches()
    await #expect(throws: CacheFailure.expired(requested: 2, oldest: last)) { try await watcher.next() }
    let page = try await cache.list(ListRequest(scope: Things.scope(), version: .any))
    #expect(texts(page) == ["+/things/a/2=x||@\(last)"])
    cache.stop()
  }

  @Test func `a stopped cache reads later revisions from the store, and refuses watches`() async throws {
    store.put("/things/a/1", "x||")
    let cache = makeCache()
    _ = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent))
    cache.stop()
    let revision = store.put("/things/a/2", "x||")

    for version in [VersionMatch.consistent, .notOlderThan(revision), .exact(revision)] {
      let page = try await cache.list(ListRequest(scope: Things.scope(), version: version))
      #expect(page.items.count == 2)
      #expect(
        try await cache.get(Array("/things/a/2".utf8), version: version).object?.modRevision == revision)
    }
    let watch = WatchRequest(
      scope: Things.scope(), start: .state(.consistent, endBookmark: false), bookmarks: false)
    await #expect(throws: CacheFailure.stopped) { try await cache.watch(watch) }
  }

  @Test func `a first page from the store is not older than was asked for`() async throws {
    store.put("/things/a/1", "x||")
    let revision = store.put("/things/a/2", "x||")
    let cache = makeCache()
    cache.stop()
    var request = ListRequest(scope: Things.scope(), version: .notOlderThan(revision + 1))
    request.limit = 1

    await #expect(throws: CacheFailure.tooLargeVersion(requested: revision + 1, current: revision)) {
      try await cache.list(request)
    }
  }

  @Test func `a watch can ask for a bookmark as soon as it has caught up`() async throws {
    let first = store.put("/things/a/1", "x||")
    let cache = makeCache()
    _ = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent))
    let second = store.put("/things/a/2", "x||")
    let other = store.put("/others/1", "x||")
    var request = WatchRequest(scope: Things.scope(), start: .after(first), bookmarks: true)
    request.reportsCatchUp = true

    let watcher = try await cache.watch(request)

    #expect(try await read(watcher, until: other).map(\.revision) == [second, other])
    cache.stop()
  }
}
