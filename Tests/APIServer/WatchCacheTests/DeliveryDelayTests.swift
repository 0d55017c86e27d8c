import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct DeliveryDelayTests {
  private let test = TestCache { $0.deliveryDelay = .milliseconds(50) }

  private func open() throws -> any CacheWatcher {
    let consumer = CacheConsumer(name: "informer", of: test.cache)
    let request = WatchRequest(scope: Things.scope(), start: .after(0), bookmarks: false)
    return try test.time.start { try await consumer.watch(request) }.get()
  }

  @Test func `changes and progress are late once for the cache, and twice for a consumer`() throws {
    let watcher = try open()
    let client = test.read { watcher }
    for _ in 0..<2 { test.put() }
    let list = test.list(.notOlderThan(test.putOther()))

    let states = [49, 1, 49, 1].map { (step: Int) -> [Int64] in
      test.time.advance(by: .milliseconds(step))
      return [list.value?.revision ?? 0, client.revisions.last ?? 0]
    }

    #expect(states == [[0, 0], [4, 0], [4, 0], [4, 3]])
    test.cache.stop()
    test.time.advance(by: .milliseconds(50))
    #expect(client.failure == .stopped && test.read { watcher }.task.value != nil)
  }

  @Test func `a cancellation is not delayed`() throws {
    let watchers = [try open(), try open(), try open()]
    watchers[0].cancel()
    #expect(test.cache.figures.watchers == 2)
    test.read { watchers[1] }.task.cancel()
    #expect(test.cache.figures.watchers == 1)

    let client = test.read { watchers[2] }
    test.put()
    test.calls(after: .milliseconds(60))
    client.task.cancel()
    test.cache.loadAnew()

    #expect(client.revisions == [] && test.calls(after: .milliseconds(20)).first == "page /things/ 500@0")
  }
}
