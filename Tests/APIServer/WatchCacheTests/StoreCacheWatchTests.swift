import Bytes
import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct StoreCacheWatchTests {
  private let test = TestCache()

  @Test(arguments: 0..<12)
  func `a watch from any revision sees what the model says, whatever the limits`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    let test = TestCache(hasIndex: seed % 2 == 0) {
      ($0.windowEvents, $0.windowBytes) = [(4, 9000), (1000, 8), (1000, 90_000)][Int(seed % 3)]
      $0.sliceChanges = 1 + random.below(3)
    }
    if seed % 2 == 0 { test.load() }
    test.putRandomly(20, &random)
    test.load()
    // This makes the watches queue for the store's history.
    test.store.holdUp(true)
    let watches = (Things.scopes + Things.scopes).map { scope in
      let start = Int64.random(in: 1...test.store.revision, using: &random)
      return (
        scope, start, test.watch(.after(start), scope) { if seed >= 6 { $0.limiter = CountingLimiter() } }
      )
    }

    test.store.holdUp(false)
    test.time.run()
    test.putRandomly(5, &random)

    let model = test.model
    for (scope, start, client) in watches {
      #expect(client.texts == model.events(scope, after: start))
      #expect(client.task.isWaiting && !client.batches.contains([]))
    }
  }

  @Test(arguments: [true, false]) func `the initial state comes in parts, before later changes`(
    endBookmark: Bool
  ) {
    test.load()
    test.put(["a/1", "a/2", "a/3"], "x||" + String(repeating: "-", count: (32 << 10) - 3))
    test.putOther()

    let client = test.watch(.state(.consistent, endBookmark: endBookmark))
    test.put()

    #expect(client.batches.map { $0.map(\.revision) } == [[2, 2], endBookmark ? [2, 3] : [2], [4]])
  }

  @Test func `a watch from now calls nothing, and leaves nothing behind however it ends`() throws {
    test.put()
    test.load()
    let (cancelled, stopped) = (try test.open().get(), try test.open().get())
    let clients = [test.watch(), test.read { cancelled }, test.read { stopped }]
    _ = test.open()
    let unread = try test.open().get()
    unread.cancel()
    #expect(test.cache.figures.watchers == 3 && test.calls() == [] && test.time.timers == [])

    clients[0].task.cancel()
    cancelled.cancel()
    test.cache.stop()

    #expect(clients.map(\.failure) == [nil, nil, .stopped] && clients.allSatisfy { !$0.task.isWaiting })
    #expect(test.open().failure == .stopped && test.cache.figures.watchers == 0)
    extendLifetime((unread, stopped))
  }

  @Test(arguments: [
    CacheFailure.stopped, .store(.cancelled), .store(.refused("no key")),
    .store(.unavailable("the watch cache is not initialized yet")),
  ])
  func `a watch that waits for the first load says why it ends`(failure: CacheFailure) {
    test.store.fail(
      .page, with: failure == .store(.refused("no key")) ? .refused("no key") : .unavailable("down"))
    let watch = test.open()
    test.time.advance(by: .seconds(9))
    #expect(watch.isWaiting)

    if failure == .stopped { test.cache.stop() }
    if failure == .store(.cancelled) { watch.cancel() }
    test.time.advance(by: .seconds(1))

    #expect(watch.failure == failure)
  }

  @Test func `a watch does not begin with a state that is too old, or refused meanwhile`() {
    test.load()
    test.store.holdUp(true)
    test.put()
    let late = test.open(.state(.consistent, endBookmark: true))
    test.time.advance(by: .seconds(3))
    let refused = test.open(.state(.consistent, endBookmark: true))

    test.cache.changeState { $0.refuse("no key") }
    test.store.holdUp(false)

    let message = "timed out waiting for the watch cache to reach the store's revision"
    #expect(late.failure == .store(.unavailable(message)) && refused.failure == .store(.refused("no key")))
  }

  @Test(arguments: [(3, [16, 4]), (4 << 10, [8, 8, 4])])
  func `only selectors are charged to the limiter, for some slices at a time`(size: Int, turns: [Int]) {
    let test = TestCache { $0.sliceChanges = 1 }
    test.load()
    for _ in 0..<20 { test.put("a/1", "x||" + String(repeating: "-", count: size - 3)) }
    let limiter = CountingLimiter()

    for scope in [Things.scope(), Things.scope("/things/b/", label: "x"), Things.scope(label: "x")] {
      _ = test.watch(.after(1), scope) { $0.limiter = limiter }
    }

    #expect(limiter.selections.values == turns)
  }

  @Test(arguments: [WatchRequest.Start.after(1), .state(.any, endBookmark: false)])
  func `a step that finds nothing lets other tasks run`(start: WatchRequest.Start) {
    test.load()
    test.put()
    let (time, cache, watchers) = (test.time, test.cache, Recorder<Int>())
    var scope = Things.scope()
    scope.preselects = { _ in
      // The watch ends with its next step, so only a job that runs before that still counts it.
      time.execute { watchers.add(cache.figures.watchers) }
      cache.stop()
      return false
    }

    #expect(test.watch(start, scope).failure == .stopped && watchers.values == [1])
  }
}
