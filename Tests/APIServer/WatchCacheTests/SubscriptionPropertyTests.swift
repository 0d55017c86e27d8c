import KubeStorage
import Synchronization
import TestSupport
import Testing

@testable import WatchCache

@Suite(.timeLimit(.minutes(2))) struct SubscriptionPropertyTests {
  @Test(arguments: 0..<20)
  func `bookmarks come regularly and shortly before a deadline, and the timer never spins`(seed: UInt64)
    throws
  {
    var random = SeededRandom(seed)
    let limits = CacheLimits()
    var subscribers = Subscribers(prefix: Things.prefix, limits)
    var watches: [(subscriber: Subscriber, deadline: Int, lastBookmark: Int)] = []
    for now in 0..<400 {
      if Int.random(in: 0..<25, using: &random) == 0 {
        let subscriber = Subscriber(Selection(Things.scope(), indexedPath: nil), after: 1, limits)
        let deadline = now + Int.random(in: 1...200, using: &random)
        subscribers.insert(subscriber, bookmarks: true, deadline: deadline, now: now)
        watches.append((subscriber, deadline, now))
      }

      for due in subscribers.takeDue(now: now) {
        let index = try #require(watches.firstIndex { $0.subscriber === due })
        watches[index].lastBookmark = now
      }

      try #require(subscribers.nextBookmark ?? .max > now && subscribers.count == watches.count)
      for watch in watches {
        let longest = watch.deadline == now ? limits.lastBookmarkSeconds : limits.bookmarkSeconds - 1
        try #require(now - watch.lastBookmark <= longest)
        if watch.deadline == now { subscribers.remove(watch.subscriber) }
      }
      watches.removeAll { $0.deadline == now }
    }
  }

  @Test(arguments: 0..<10)
  func `a change is delivered once to each subscriber that it concerns, and to none that left`(seed: UInt64)
    throws
  {
    var world = CacheStateTests.World(seed: seed)
    var subscribers = Subscribers(prefix: Things.prefix, world.limits)
    var present: [Subscriber] = []
    for _ in 0..<60 {
      let scope = try #require(Things.scopes.randomElement(using: &world.random))
      let added = Subscriber(Selection(scope, indexedPath: "node"), after: 1, world.limits)
      subscribers.insert(added, bookmarks: false, deadline: nil, now: 0)
      present = (present + [added]).shuffled(using: &world.random)
      if present.count > 12 { subscribers.remove(present.removeLast()) }
      let before = world.state.revision
      world.write()
      let changes = Array(try #require(world.state.past(before)).1)

      let deliveries = subscribers.deliveries(of: changes, upTo: world.state.revision)

      #expect(
        Set(deliveries.flatMap(\.subscribers).map(ObjectIdentifier.init)).isSubset(
          of: present.map(ObjectIdentifier.init)))
      for subscriber in present {
        let delivered = deliveries.filter { $0.subscribers.contains { $0 === subscriber } }.flatMap(\.changes)
        let text = { (change: Change) in subscriber.selection.event(of: change)?.text }
        #expect(delivered.compactMap(text) == changes.compactMap(text))
      }
    }
  }

  @Test(arguments: [nil, Duration.milliseconds(1)])
  func `all watches share one of the store, and leave nothing behind`(delay: Duration?) async throws {
    let store = MemoryStore()
    var limits = CacheLimits()
    limits.deliveryDelay = delay
    let cache = StoreCache(store: store, prefix: Things.prefix, limits: limits, attributes: Things.attributes)
    let consumer = CacheConsumer(name: "informer", of: cache)
    let first = store.put("/things/a/1", "x||")
    let starts: [WatchRequest.Start] = [.after(0), .after(first), .state(.consistent, endBookmark: true)]
    for start in starts {
      let watcher = try await consumer.watch(
        WatchRequest(scope: Things.scope(), start: start, bookmarks: false))
      let revision = store.put("/things/a/1", "y||")
      while try #require(try await watcher.next()).last?.revision != revision {}
      #expect(store.content.withLock { $0.watches.count == 1 && $0.pageReads == 1 })

      watcher.cancel()

      #expect(cache.figures.watchers == 0)
      withExtendedLifetime(watcher) {}
    }
    consumer.close()
    cache.stop()
    try await eventually { store.content.withLock { $0.watches.isEmpty } }
  }
}
