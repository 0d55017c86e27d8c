import KubeStorage
import NIOConcurrencyHelpers
import TestSupport
import Testing

@testable import WatchCache

@Suite struct HistoryTests {
  /// A cache that was loaded after revisions 2 to 9 had each written the same key.
  private func lateCache(_ configure: (inout CacheLimits) -> Void = { _ in }) -> TestCache {
    let test = TestCache(configure)
    for _ in 2...9 { test.put() }
    test.load()
    return test
  }

  private func watches(_ calls: [String]) -> [Int] {
    calls.filter { $0.hasPrefix("watch") }.compactMap { Int($0.split(separator: "@")[1]) }
  }

  @Test(arguments: [([8, 6, 4, 5], [8, 4]), ([4, 6], [4])] as [([Int64], [Int])])
  func `one watch reads, and the next goes back as far as any other needs`(starts: [Int64], reads: [Int]) {
    let test = lateCache()
    test.store.holdUp(true)
    let clients = starts.map { test.watch(.after($0)) }

    test.store.holdUp(false)

    #expect(clients.map(\.revisions) == starts.map { Array($0 + 1...9) } && watches(test.calls()) == reads)
    #expect(test.watch(.after(4)).revisions.count == 5 && test.calls() == [])
  }

  @Test func `compacted history is asked for once, and fails no watch that needs less`() {
    let test = lateCache()
    test.store.compact(5)
    test.store.holdUp(true)
    let clients = [8, 6, 2, 3, 7].map { test.watch(.after($0)) }

    test.store.holdUp(false)

    #expect(clients.map(\.revisions.count) == [1, 3, 0, 0, 2] && watches(test.calls()).count { $0 < 5 } == 1)
    #expect(test.watch(.after(5)).revisions.count == 4)
    test.calls()
    #expect(test.open(.after(4)).failure == .expired(requested: 4, oldest: 5) && test.calls() == [])
  }

  @Test func `a compaction without a revision rules out only what was tried, until the next load`() {
    let test = lateCache()
    test.store.fail(.page, with: .compacted(oldest: 0))
    #expect(test.open(.after(4)).failure == .expired(requested: 4, oldest: 9))
    test.store.fail(.page, with: nil)

    #expect([4, 5].map { test.watch(.after($0)).revisions.count } == [0, 4])
    test.cache.loadAnew()
    test.time.advance(by: .seconds(1))
    #expect(test.watch(.after(4)).revisions.count == 5)
  }

  @Test func `another failure is passed on and then forgotten`() {
    let test = lateCache()
    test.store.pause(.watch)
    let failed = [4, 2].map { test.open(.after($0)) }
    test.store.fail(.watch, with: .unavailable("down"))
    test.store.resume(.watch)
    #expect(failed.allSatisfy { $0.failure == .store(.unavailable("down")) })
    #expect(test.open(.after(6)).failure == .store(.unavailable("down")))
    test.calls()

    test.store.fail(.watch, with: nil)

    #expect(test.watch(.after(4)).revisions.count == 5 && watches(test.calls()) == [4])
  }

  @Test func `a watch that was cancelled while it waited reads nothing`() {
    let test = lateCache()
    test.store.holdUp(true)
    let opening = [6, 2].map { test.open(.after($0)) }

    opening[1].cancel()
    test.store.holdUp(false)

    #expect(opening[1].failure == .store(.cancelled) && watches(test.calls()) == [6])
  }

  @Test(arguments: [1, 2]) func `if the window moves meanwhile, the read is repeated once`(moves: Int) {
    let test = lateCache()
    test.store.pause(.page)
    let client = test.watch(.after(4))

    for _ in 0..<moves {
      test.put()
      test.cache.changeState { $0.load($0.snapshot) }
      test.store.resume(.page)
      test.store.pause(.page)
      test.time.run()
    }
    test.store.resume(.page)

    #expect(watches(test.calls()) == [4, 4] && client.revisions.count == (moves == 1 ? 6 : 0))
  }

  @Test(arguments: [4, 1000]) func `history expires without a further write`(windowEvents: Int) {
    let test = lateCache { ($0.windowEvents, $0.quietEvents) = (windowEvents, 0) }
    #expect(test.watch(.after(2)).revisions.count == 7)

    test.time.advance(by: .seconds(75))

    #expect(test.cache.state.withLockedValue { $0.window.floor(resuming: Things.selection()) } == 9)
  }

  @Test func `a node's watch gets no replay from before the load`() {
    let test = lateCache { $0.windowEvents = 4 }

    let failure = test.watch(.after(2), Things.scope(node: "n1")).failure

    #expect(failure == .expired(requested: 2, oldest: 9) && watches(test.calls()) == [2])
  }

  @Test(arguments: [(1, 1), (50, 50), (51, 2)])
  func `previous versions are read singly if they are few, and not for new objects`(count: Int, reads: Int)
    throws
  {
    let test = TestCache(hasIndex: false)
    let names = (100..<(count > 50 ? 601 : 150)).map { "a/\($0)" }
    let start = test.put(names)
    test.put(names.suffix(count) + ["b/1"], nil)
    test.put("b/1")
    test.put("b/1", "y||")
    test.load()

    #expect(test.watch(.after(start)).texts == test.model.events(Things.scope(), after: start))
    #expect(test.calls().count { $0.hasPrefix("page") } == reads)
    let keys = Set((names.suffix(count - 1) + ["a/1"]).map { Things.prefix + $0.utf8 })
    let read = test.time.start { [cache = test.cache] in try await cache.objects(keys, at: start) }
    #expect(try read.get().count == count - 1)
  }

  private func read(_ test: TestCache, after start: Int64, upTo end: Int64) -> VirtualTask<[Int64]> {
    test.time.start { [cache = test.cache] in
      let (changes, reached) = try await cache.storedChanges(Things.prefix, after: start, upTo: end)
      return changes.map(\.object.modRevision) + [reached]
    }
  }

  @Test(arguments: [(4, 1000), (1000, 12)])
  func `a step takes half of the window, in complete revisions`(events: Int, bytes: Int) {
    let test = TestCache { ($0.windowEvents, $0.windowBytes) = (events, bytes) }
    for names in [["a/1"], ["a/1"], ["a/1", "a/2"], ["a/1"]] { test.put(names) }

    let steps = [(1, 5), (2, 5), (4, test.putOther()), (3, 4)].map { read(test, after: $0, upTo: $1).value }

    #expect(steps == [[2, 3, 3], [3, 4, 4, 4], [5, 6], [4, 4, 4]])
  }

  @Test(arguments: [(9, 60_000), (8, 4_900)] as [(Int64, Int)])
  func `a silent store is awaited for a minute, unless it has lost the revision`(revision: Int64, limit: Int)
  {
    let test = lateCache()
    test.store.holdUp(true)
    test.store.setBack(to: revision)
    let watch = test.open(.after(4))

    let reads = test.calls(after: .milliseconds(limit - 1)).count { $0 == "revision" }
    #expect(watch.isWaiting && reads == limit / 5000)
    test.time.advance(by: .milliseconds(1))

    #expect(watch.failure == .store(.unavailable("timed out reading past events from the store")))
  }

  @Test func `a step lasts as long as changes arrive, and ends with the last`() {
    let test = TestCache()
    let step = read(test, after: 1, upTo: 3)

    for _ in 0..<2 {
      test.time.advance(by: .seconds(4))
      test.put()
    }

    #expect(step.value == [2, 3, 3])
  }

  @Test func `a watch does not read again if the window loses its history at once`() {
    let test = lateCache()
    test.store.pause(.page)
    let watch = test.open(.after(4))

    // This job runs after the window is extended, and before the watch learns of it.
    test.store.resume(.page)
    test.time.execute { [cache = test.cache] in cache.changeState { $0.load($0.snapshot) } }

    #expect(watch.failure == .expired(requested: 4, oldest: 9) && watches(test.calls()) == [4])
  }

  @Test func `history that took two reads is read again once the window has lost it`() {
    let test = lateCache()
    test.store.pause(.page)
    let first = test.watch(.after(4))
    test.put()
    test.cache.changeState { $0.load($0.snapshot) }
    test.store.resume(.page)
    #expect(watches(test.calls()) == [4, 4] && first.revisions.count == 6)

    test.cache.changeState { $0.load($0.snapshot) }

    #expect(test.watch(.after(4)).revisions.count == 6 && watches(test.calls()) == [4])
  }
}
