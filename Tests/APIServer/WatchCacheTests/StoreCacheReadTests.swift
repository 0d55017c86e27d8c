import Bytes
import KubeStorage
import NIOConcurrencyHelpers
import Synchronization
import TestSupport
import Testing

@testable import WatchCache

@Suite struct StoreCacheReadTests {
  private let test = TestCache()

  @Test(arguments: [0, 100], [0, 1, 2])
  func `every past state reads like the model, from the cache or from the store`(window: Int, limit: Int)
    throws
  {
    let test = TestCache { $0.windowEvents = window }
    var random = SplitMix64(seed: UInt64(limit))
    test.load()
    test.put(["a/1", "a/10", "a/2", "b/1", "b/2"])
    test.putRandomly(8, &random)
    let model = test.model

    for revision in stride(from: 2, through: test.store.revision, by: 2) {
      for scope in Things.scopes + [Things.scope("/things/a/1", isSingleKey: true, label: "y")] {
        var (rest, key) = (model.state(scope, at: revision), [UInt8]?.none)
        repeat {
          let page = try test.list(.exact(revision), scope, limit: limit, from: key).get()
          let expected = Array(rest.prefix(limit == 0 ? .max : limit))
          try #require(page.items.map { Model.text("+", $0.stored, $0.modRevision) } == expected)
          rest.removeFirst(expected.count)
          key = page.continueKey
          let remaining: Int64? = scope.matches == nil && !rest.isEmpty ? Int64(rest.count) : nil
          try #require(page.revision == revision && page.remaining == remaining)
          try #require(key == nil ? rest.isEmpty : !expected.isEmpty && !scope.isSingleKey)
        } while key != nil
      }
      let found = try test.get(.exact(revision)).get()
      let text = found.object.map { Model.text("+", $0.stored, $0.modRevision) }
      #expect(text == model.state(Things.scopes[2], at: revision).first && found.revision == revision)
    }
  }

  @Test(
    arguments: [
      (.any, [], []), (.notOlderThan(3), [], []), (.consistent, ["get"], ["revision"]),
      (.exact(3), [], ["page /things/\0 1@3"]),
      (.exact(2), ["page /things/a/1 1@2"], ["page /things/ 500@2"]),
    ] as [(VersionMatch, [String], [String])])
  func `a read makes no needless call, and shares the cache's object`(
    version: VersionMatch, getCalls: [String], listCalls: [String]
  ) throws {
    test.put()
    test.putOther()
    test.load()
    let object = try #require(test.get(.any).value?.object)

    #expect(test.get(version).value?.object === object && test.calls() == getCalls)
    #expect(test.list(version).value?.items == [object] && test.calls() == listCalls)
  }

  @Test func `a list from the store asks for what is missing, at one revision`() {
    test.put((0..<503).map { "a/\($0)" })
    test.cache.stop()

    #expect(test.list(.any, limit: 502).value?.remaining == 1)
    #expect(test.calls() == ["page /things/ 500@0", "page /things/ 2@2"])
    #expect(test.list(.any, Things.scope(label: "x"), limit: 500).value?.remaining == nil)
    #expect(test.list(.any, Things.scope(label: "x"), limit: 1).value?.items.count == 1)
    #expect(test.calls() == ["page /things/ 500@0", "page /things/ 500@0"])
  }

  @Test func `a selector's list goes on over steps that find nothing, and lets other tasks run`() {
    let test = TestCache(hasIndex: false)
    test.put((1000..<2002).map { "a/\($0)" })
    test.load()
    let (time, order) = (test.time, Recorder<String>())
    let (first, last) = (Array("/things/a/1000".utf8), Array("/things/a/2000".utf8))
    var scope = Things.scope()
    scope.preselects = { object in
      if object.key == first { time.execute { order.add("other") } }
      if object.key == last { order.add("list") }
      return object.key == last
    }

    #expect(test.list(.any, scope, limit: 1).value?.items.map(\.key) == [last])
    #expect(order.values == ["other", "list"])
    test.cache.changeState { $0.refuse("no key") }
    #expect(test.list(.any, scope).value?.items.map(\.key) == [last])
  }

  @Test(arguments: [1, 2]) func `only a list with more pages keeps its state`(limit: Int) {
    let revision = test.put(["a/1", "a/2"])
    _ = test.list(.any, limit: limit)

    test.put()

    #expect(test.cache.state.withLockedValue { $0.past(revision)?.undo.isEmpty } == (limit == 1))
  }

  @Test func `a read waits three seconds for its revision, and a consistent one then asks the store`() {
    test.load()
    test.store.holdUp(true)
    let revision = test.put()
    let lists = [.consistent, .notOlderThan(revision), .exact(revision), .consistent].map { test.list($0) }

    test.time.advance(by: .milliseconds(2999))
    #expect(lists.allSatisfy { $0.isWaiting })
    lists[3].cancel()
    test.time.advance(by: .milliseconds(1))

    let tooLarge = CacheFailure.tooLargeVersion(requested: revision, current: 1)
    #expect(lists.map(\.failure) == [nil, tooLarge, tooLarge, .store(.cancelled)])
    #expect(lists[0].value?.items.count == 1 && test.time.timers == [])
  }

  @Test func `while the cache loads, reads go to the store`() {
    let revision = test.put()
    test.store.pause(.page)
    #expect(
      test.get(.any).value?.revision == revision && test.calls().sorted() == ["get", "page /things/ 500@0"])
    _ = test.list(.exact(revision))
    #expect(test.calls() == ["page /things/ 500@2"] && !test.cache.isReady)
    let reads = [0, revision, revision + 1].map { test.get(.notOlderThan($0)) }

    test.time.advance(by: .seconds(3))

    #expect(reads.map { $0.value?.revision } == [revision, revision, nil])
    #expect(reads[2].failure == .tooLargeVersion(requested: revision + 1, current: revision))
  }

  @Test func `a cached revision outlasts the store's failure, but not its compaction`() {
    test.load()
    let revision = test.put()
    for call in [MemoryStore.Call.page, .get, .revision] { test.store.fail(call, with: .unavailable("down")) }

    #expect(test.list(.exact(revision)).value?.items.count == 1)
    #expect(test.list(.consistent).failure == .store(.unavailable("down")))
    #expect(test.get(.consistent).failure == .store(.unavailable("down")))
    test.store.fail(.page, with: .compacted(oldest: 9))
    #expect(test.list(.exact(revision)).failure == .expired(requested: revision, oldest: 9))
  }

  @Test func `a store that was restored from a backup is loaded again`() {
    for name in ["a/1", "a/2", "a/2", "a/2"] { test.put(name, "x||old") }
    test.load()
    test.store.setBack(to: 1)
    test.put("a/1", "x||new")
    test.put("a/2", "x||old")
    let expected = test.store.content.withLock { $0.objects([], at: 3) }

    #expect(test.list(.consistent).value?.items.map(\.stored) == expected)
    test.time.advance(by: .seconds(1))
    #expect(test.list(.any).value?.items.map(\.stored) == expected)
  }

  @Test(arguments: [(311, false), (310, true)])
  func `objects become differences only above the limit`(wholeBytes: Int, isEncoded: Bool) {
    let test = TestCache { $0.wholeBytes = wholeBytes }
    let value = String(repeating: "-", count: 300)
    test.load()

    for name in ["a/1", "a/2"] { test.put(name, value) }

    let hasBase = test.cache.encoder.withLock { !$0.encode(Array(value.utf8)).delta.isEmpty }
    #expect(hasBase == isEncoded)
  }

  @Test func `the figures follow the content back to zero`() {
    test.load()
    test.put()
    test.put("a/1", "x||long")
    let expected = CacheFigures(
      revision: 3, objects: 1, bytes: 218, storedBytes: 18, changes: 2, windowChanges: 2, windowBytes: 310,
      watchers: 0)
    #expect(test.cache.figures == expected && test.cache.generation == 3)

    test.put("a/1", nil)

    let figures = test.cache.figures
    #expect([figures.objects, figures.bytes, figures.storedBytes] == [0, 0, 0])
  }
}
