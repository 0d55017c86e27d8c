import KubeStorage
import Testing

@testable import WatchCache

@Suite struct SubscribersTests {
  @Test(arguments: 0..<5)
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

  @Test(arguments: 0..<3)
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
        // A subscriber of one node hears of that node in all namespaces.
        let group = subscriber.selection.field.map {
          Things.selection(Things.scope(node: String(decoding: $0, as: UTF8.self)))
        }
        #expect(delivered.allSatisfy((group ?? subscriber.selection).mayConcern))
        #expect(deliveries.count { $0.subscribers.contains { $0 === subscriber } } <= 1)
      }
      #expect(deliveries.allSatisfy { !$0.changes.isEmpty && !$0.subscribers.isEmpty })
    }
    for subscriber in present + present { subscribers.remove(subscriber) }
    #expect(subscribers.count == 0)
  }

  @Test func `bookmarks that are due within five seconds are sent together, and none otherwise early`() {
    var subscribers = Subscribers(prefix: Things.prefix, CacheLimits())
    for now in [0, 5, 6] {
      subscribers.insert(
        Subscriber(Things.selection(), after: 1, CacheLimits()), bookmarks: true, deadline: nil, now: now)
    }

    let counts = [59, 60, 65, 66].map { subscribers.takeDue(now: $0).count }

    #expect(counts == [0, 2, 0, 1] && subscribers.nextBookmark == 120)
  }
}
