import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct CacheBarrierTests {
  private let test = TestCache()
  private let request = WatchRequest(scope: Things.scope("/things/a/"), start: .after(0), bookmarks: false)

  private func barrier(_ test: TestCache, timeout: Duration = .seconds(1)) -> VirtualTask<
    CacheBarrier.Outcome
  > {
    test.time.start { [cache = test.cache] in
      try await CacheBarrier.wait(for: { [cache] }, in: cache.store, until: cache.runtime.now + timeout)
    }
  }

  @Test(arguments: [true, false]) func `it queues one bookmark, and waits until a consumer has processed it`(
    writes: Bool
  ) {
    let consumer = CacheConsumer(name: "informer", of: test.cache)
    let client = test.read { [request] in try await consumer.watch(request) }
    let revisions = writes ? [test.put(), test.putOther()] : [1]

    let waiting = barrier(test)
    test.time.advance(by: .milliseconds(100))
    #expect(waiting.isWaiting && client.revisions == revisions)
    consumer.recordProcessed(upTo: test.store.revision)
    test.time.advance(by: .milliseconds(10))

    #expect(waiting.value == CacheBarrier.Outcome(revision: test.store.revision, lagging: []))
    client.task.cancel()
    #expect(barrier(test, timeout: .zero).value?.lagging == ["informer"])
  }

  @Test func `a consumer gets its bookmark only when it is live and all changes were offered`() throws {
    let consumer = CacheConsumer(name: "informer", of: test.cache)
    let watcher = try test.time.start { [request] in try await consumer.watch(request) }.get()
    #expect(!consumer.poll(for: 2, delivered: 2))
    let client = test.read { watcher }

    for delivered in Int64(1)...3 { #expect(!consumer.poll(for: 2, delivered: delivered)) }

    #expect(client.revisions == [2])
  }

  @Test func `it names what lags at the deadline, or when it is cancelled`() {
    let consumers = ["c", "b", "a"].map { CacheConsumer(name: $0, of: test.cache) }
    consumers[1].close()
    let cancelled = barrier(test)
    cancelled.cancel()
    #expect(cancelled.value?.lagging == ["a", "c"])

    test.store.holdUp(true)
    test.put()
    let late = barrier(test)
    test.time.advance(by: .milliseconds(999))
    #expect(late.isWaiting)
    test.time.advance(by: .milliseconds(1))
    #expect(late.value?.lagging == ["the watch cache of /things/"])
  }

  @Test(arguments: [true, false])
  func `it waits for no cache that has not started, or is stopped or refused meanwhile`(isStopped: Bool) {
    #expect(barrier(test).value?.lagging == [])
    test.store.pause(.page)
    test.load()
    let waiting = barrier(test)
    #expect(waiting.isWaiting)

    if isStopped { test.cache.stop() } else { test.cache.changeState { $0.refuse("no key") } }
    test.time.advance(by: .milliseconds(100))

    #expect(waiting.value?.lagging == [])
  }

  @Test func `only after the store was restored from a backup, it waits for the cache to load again`() {
    let backup = test.put()
    test.put("a/2")
    test.load()
    #expect(barrier(test).value?.lagging == [] && test.calls(after: .seconds(1)) == ["revision"])

    test.store.setBack(to: backup)
    let waiting = barrier(test)
    #expect(waiting.isWaiting)
    test.time.advance(by: .milliseconds(50))

    #expect(
      waiting.value == CacheBarrier.Outcome(revision: backup, lagging: []) && test.cache.figures.objects == 1)
  }
}
