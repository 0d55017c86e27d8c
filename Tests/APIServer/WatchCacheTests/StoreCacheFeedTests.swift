import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct StoreCacheFeedTests {
  private let test = TestCache()

  @Test func `it loads once, in pages of one revision, and watches from there`() {
    let test = TestCache(hasIndex: false)
    test.put((0..<501).map { "a/\($0)" })

    for _ in 0..<2 { test.cache.start() }

    #expect(test.calls() == ["page /things/ 500@0", "page /things/ 500@2", "watch /things/ @2"])
    #expect(test.cache.figures.objects == 501 && test.time.timers == [])
  }

  @Test func `a loaded state has the index`() {
    for node in ["n1", "n2"] { test.put("a/\(node)", "x|\(node)|") }

    let page = test.list(.any, Things.scope(node: "n1"), limit: 1).value

    #expect(page?.items.count == 1 && page?.continueKey == nil)
  }

  @Test(arguments: [StoreFailure.unavailable("down"), .refused("denied")])
  func `a failed watch resumes unnoticed, after pauses that grow until a batch arrives`(failure: StoreFailure)
  {
    test.load()
    let client = test.watch()
    test.store.fail(.watch, with: failure)
    test.store.breakWatches(failure)
    let revision = test.put()
    test.calls()

    for pause in [20, 40, 80] {
      #expect(test.time.timers == [.milliseconds(pause)] && !test.cache.isBehind(revision))
      if pause == 80 { test.store.fail(.watch, with: nil) }
      #expect(test.calls(after: .milliseconds(pause)) == ["watch /things/ @1"])
    }

    #expect(client.revisions == [revision] && test.cache.refusal == nil && test.store.openWatches == 1)
    test.store.breakWatches(failure)
    #expect(test.calls(after: .milliseconds(20)) == ["watch /things/ @2"])
  }

  @Test(arguments: [StoreFailure.compacted(oldest: 3), .futureRevision])
  func `a watch that cannot resume leads to a load, which keeps unchanged objects`(failure: StoreFailure) {
    test.put()
    let (client, object) = (test.watch(), test.get(.any).value?.object)

    test.store.breakWatches(failure)
    let revision = test.put("a/2")
    #expect(test.cache.isBehind(revision))
    test.time.advance(by: .seconds(1))

    #expect(
      client.failure == .expired(requested: 2, oldest: revision) && test.get(.any).value?.object === object)
  }

  @Test func `while loads are refused, reads go to the store and watches fail`() {
    let (client, refused) = (test.watch(), CacheFailure.store(.refused("no key")))
    test.store.fail(.page, with: .refused("no key"))
    test.cache.loadAnew()
    test.time.advance(by: .seconds(1))
    let revision = test.put()

    #expect(client.failure == refused && test.list(.any).failure == refused)
    #expect(test.open(.state(.any, endBookmark: false)).failure == refused)
    #expect(test.get(.any).value?.revision == revision && test.cache.generation == 0)
    #expect(!test.cache.isBehind(revision))
    test.store.fail(.page, with: nil)
    test.time.advance(by: .seconds(5))
    #expect(test.cache.refusal == nil && test.cache.generation == 2)
  }

  @Test func `a refusal is reported at once, and then once a minute`() {
    test.store.fail(.page, with: .refused("no key"))
    test.cache.start()

    let counts = [0, 59, 4].map { (seconds: Int) in
      test.time.advance(by: .seconds(seconds))
      return test.refusals.values.count
    }

    #expect(counts == [1, 1, 2])
  }

  @Test(arguments: [true, false]) func `a watch that opens too late is closed unread`(isStopped: Bool) {
    test.store.pause(.watch)
    test.load()
    if isStopped { test.cache.stop() } else { test.cache.loadAnew() }

    test.store.resume(.watch)

    #expect(test.calls() == (isStopped ? [] : ["page /things/ 500@0", "watch /things/ @1"]))
    #expect(test.store.openWatches == (isStopped ? 0 : 1))
  }

  @Test func `waiting reads share a progress request, which is repeated every 100 ms and on a new watch`() {
    test.load()
    test.store.holdUp(true)
    let lists = [2, 2].map { test.list(.notOlderThan($0)) }

    #expect(test.calls(after: .milliseconds(99)) == ["progress"])
    #expect(test.calls(after: .milliseconds(101)) == ["progress", "progress"])
    test.store.breakWatches()
    #expect(test.calls(after: .milliseconds(20)) == ["watch /things/ @1", "progress"])
    test.putOther()
    test.store.holdUp(false)
    #expect(lists.map { $0.value?.revision } == [2, 2] && test.calls(after: .seconds(1)) == [])
    #expect(test.time.timers == [])
  }

  @Test func `a later bookmark does not delay the progress requests of a waiting read`() {
    _ = test.watch { $0.bookmarks = true }
    test.calls()
    test.store.holdUp(true)

    _ = test.list(.notOlderThan(test.putOther()))

    #expect(test.calls(after: .milliseconds(200)) == ["progress", "progress", "progress"])
  }

  @Test func `progress that falls short is requested again at once only if it was news`() {
    test.load()
    let list = test.list(.notOlderThan(test.putOther() + 2))
    #expect(test.calls() == ["progress", "progress"])

    test.put()
    #expect(test.calls() == [] && list.isWaiting)
    test.put()
    #expect(list.value?.revision == 4)
  }

  @Test func `a quiet cache is behind until it has requested progress`() {
    #expect(!test.cache.isBehind(1))
    test.load()
    let revision = test.putOther()
    test.store.holdUp(true)

    for _ in 0..<2 { test.time.start { [cache = test.cache] in await cache.requestProgress() } }

    #expect(test.cache.isBehind(revision))
    test.store.holdUp(false)
    #expect(test.calls() == ["progress", "progress"] && !test.cache.isBehind(revision))
    test.cache.stop()
    #expect(!test.cache.isBehind(revision + 1))
  }

  @Test func `old changes go without further writes, at most every ten seconds`() {
    let test = TestCache { $0.quietEvents = 0 }
    test.load()
    for pause in [1, 29, 0] {
      test.put()
      test.time.advance(by: .seconds(pause))
    }

    let counts = [74, 75, 84, 85, 104, 105].map { (second: Int) in
      test.time.advance(by: .seconds(second) - test.time.elapsed)
      return test.cache.figures.windowChanges
    }

    #expect(counts == [3, 2, 2, 1, 1, 0] && test.time.timers == [] && test.calls() == [])
  }

  @Test func `bookmarks tell the store's revision each minute and before the deadline`() {
    // The change is due to go at 75 s, so that the timer serves two purposes.
    let test = TestCache { $0.quietEvents = 0 }
    test.load()
    test.put()
    let deadline = test.runtime.now + .seconds(100)
    let (client, plain) = (test.watch { ($0.bookmarks, $0.deadline) = (true, deadline) }, test.watch())
    let revision = test.putOther()
    test.calls()

    #expect(test.calls(after: .seconds(59)) == [])
    #expect(test.calls(after: .seconds(1)) == ["progress"] && client.revisions == [revision])
    #expect(test.calls(after: .seconds(15)) == [] && test.cache.figures.windowChanges == 0)
    #expect(test.calls(after: .seconds(22)) == [])
    test.store.holdUp(true)
    #expect(test.calls(after: .seconds(2)) == ["progress", "progress"])
    test.store.holdUp(false)
    #expect(client.revisions == [revision, revision] && plain.revisions == [])
  }
}
