import KubeStorage
import Synchronization
import TestSupport
import Testing

@testable import WatchCache

@Suite struct StoreCacheReplayTests {
  private let test = TestCache { ($0.windowEvents, $0.windowBytes) = (1000, 160) }
  private let start: Int64

  /// The window has evicted 40 deletions in five namespaces, and the store's watches are held up.
  init() {
    let names = (0..<40).map { "\($0 % 5)/\($0)" }
    start = test.put(names + ["0/kept"], "x|n1|")
    test.load()
    for name in names { test.put(name, nil) }
    test.store.holdUp(true)
  }

  private var waiting: Int { test.cache.history.withLock { $0.replays.waiting.count } }
  private var running: Int { test.store.openWatches - 1 }

  private func count(_ verb: String, in calls: [String]) -> Int { calls.count { $0.hasPrefix(verb) } }

  @Test func `waiting watchers share a step of limited size, each from its own revision`() throws {
    let skipped: [Int64] = [0, 0, 3, 35]
    let steps = try skipped.map { skipped in
      let watcher = try test.open(.after(start + skipped)).get()
      return test.time.start { try await watcher.next()?.count }
    }
    #expect(running == 1 && waiting == 3)

    test.store.holdUp(false)

    #expect(steps.map(\.value) == [32, 32, 29, 5] && count("page", in: test.calls()) == 37)
  }

  @Test func `a step ends only between revisions`() {
    test.store.holdUp(false)
    let names = (0..<40).map { "a/\($0)" }
    let start = test.put(names, "x|n1|")
    test.put(names, nil)

    #expect(test.watch(.after(start)).batches.map(\.count) == [40])
  }

  @Test(arguments: [(nil, 1), ("x", 2)] as [(String?, Int)])
  func `previous versions are read for deletions, and for updates only with a selector`(
    label: String?, reads: Int
  ) {
    test.store.holdUp(false)
    let start = test.put(["a/updated", "a/deleted"])
    for _ in 0..<2 { test.put(["a/updated", "a/new"]) }
    test.put("a/deleted", nil)
    let scope = Things.scope(label: label)

    #expect(test.watch(.after(start), scope).texts == test.model.events(scope, after: start))
    #expect(count("page", in: test.calls()) == reads)
  }

  @Test func `a fifth namespace waits for a place`() {
    let clients = (0..<5).map { test.watch(.after(start), Things.scope("/things/\($0)/")) }
    #expect(running == 4 && waiting == 1)

    test.store.holdUp(false)

    #expect(clients.map(\.texts.count) == [8, 8, 8, 8, 8])
  }

  @Test func `a cancelled watcher ends at once, and nothing more is read for it`() {
    let clients = [test.watch(.after(start)), test.watch(.after(start))]

    for client in clients { client.task.cancel() }

    #expect(clients.allSatisfy { $0.task.value != nil } && waiting == 0)
    test.calls()
    test.store.holdUp(false)
    #expect(test.calls() == [])
  }

  @Test func `only a watcher that gets no turn in three seconds expires`() {
    let clients = [1, 1, 0].map { test.watch(.after(start + $0)) }
    test.store.pause(.page)
    test.store.holdUp(false)

    test.time.advance(by: .milliseconds(2999))
    #expect(waiting == 1)
    test.time.advance(by: .milliseconds(1))

    #expect(clients.map(\.failure) == [nil, nil, .expired(requested: start, oldest: test.store.revision)])
  }

  @Test(
    arguments: [
      (.compacted(oldest: 7), .expired(requested: 2, oldest: 7)),
      (.refused("no key"), .store(.refused("no key"))),
      (.unavailable("down"), .tooSlow),
    ] as [(StoreFailure, CacheFailure)])
  func `a failed step ends all watches that share it`(cause: StoreFailure, failure: CacheFailure) {
    let clients = [test.watch(.after(start)), test.watch(.after(start))]

    test.store.fail(.page, with: cause)
    test.store.holdUp(false)

    #expect(clients.map(\.failure) == [failure, failure])
  }

  @Test func `an unchanged key, namespace or node resumes without the store`() {
    let scopes = [
      Things.scope("/things/0/kept", isSingleKey: true), Things.scope("/things/z/"), Things.scope(node: "n2"),
    ]
    let limiter = CountingLimiter(hasRoom: false)
    let clients = scopes.map { test.watch(.after(start), $0) { $0.limiter = limiter } }

    test.store.holdUp(false)
    let revision = test.put(["0/kept", "z/1"], "x|n2|")

    #expect(clients.allSatisfy { $0.revisions.first == revision } && test.calls() == [])
  }

  @Test(arguments: [true, false]) func `each step is charged to the client`(hasRoom: Bool) {
    test.store.holdUp(false)
    let limiter = CountingLimiter(hasRoom: hasRoom)

    let client = test.watch(.after(start), Things.scope(node: "n1")) { $0.limiter = limiter }

    #expect(client.failure == (hasRoom ? nil : .tooSlow) && limiter.steps.values.count == (hasRoom ? 2 : 1))
  }

  @Test func `a watcher gets no replay if it began with a state, or reads only after the window's time`()
    throws
  {
    test.store.holdUp(false)
    let (listed, resumed) = (
      try test.open(.state(.any, endBookmark: false)).get(), try test.open(.after(start)).get()
    )

    test.put("0/kept")
    #expect(test.read { listed }.failure == .tooSlow)
    test.time.advance(by: .seconds(75))
    #expect(test.read { resumed }.failure == .tooSlow && test.calls() == [])
  }

  @Test func `nothing is read for a watcher that has ended or that the window reaches again`() {
    let subscribers = (0..<2).map {
      Subscriber(Things.selection(), after: start, CacheLimits(), isResuming: $0 == 0)
    }
    subscribers[0].cancel()

    for (subscriber, start) in zip(subscribers, [start, test.store.revision]) {
      let step = test.time.start { [cache = test.cache] in await cache.replay(to: subscriber, after: start) }
      #expect(!step.isWaiting)
    }

    #expect(test.calls() == [] && !subscribers[1].hasEnded)
  }

  @Test func `a step reads at most 1,024 previous versions`() {
    let test = TestCache(hasIndex: false) { $0.windowBytes = 200 }
    let names = (0...1024).map { "a/\($0)" }
    let start = test.put(names, "")
    test.load()
    test.put(Array(names.dropLast()), nil)
    test.put(names[1024], nil)

    #expect(test.watch(.after(start)).batches.map(\.count) == [1024, 1])
  }
}
