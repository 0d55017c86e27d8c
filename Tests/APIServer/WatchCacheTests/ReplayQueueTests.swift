import KubeStorage
import Testing

@testable import WatchCache

@Suite struct ReplayQueueTests {
  private var queue = ReplayQueue()

  private func request(_ partition: UInt8 = 0, after start: Int64 = 0, path: String = "/things/")
    -> ReplayQueue.Request
  {
    let subscriber = Subscriber(Selection(Things.scope(path)), after: start, CacheLimits())
    return .init(subscriber: subscriber, partition: [partition], start: start, end: 100)
  }

  @Test mutating func `four partitions run at a time, and a place goes to the first request that can use it`()
  {
    let admitted = [1, 1, 2, 3, 4, 5, 6].map { queue.admit(request($0)) }
    let successors = [2, 1, 5, 1].map { queue.finish(request($0))?.partition.first }

    #expect(admitted == [true, false, true, true, true, false, false])
    #expect(successors == [5, 1, 6, nil] && queue.waiting.isEmpty)
  }

  @Test mutating func `a step is shared with the requests of its prefix that begin within it`() {
    for start: Int64 in [5, 4, 5, 7, 8] { _ = queue.admit(request(after: start)) }
    _ = queue.admit(request(after: 6, path: "/things/a/"))

    let sharing = queue.takeSharing(request(after: 5), upTo: 8)

    #expect(sharing.map(\.start) == [5, 7] && queue.waiting.map(\.start) == [4, 8, 6])
  }

  @Test mutating func `a timeout removes only its own request`() {
    let own = request(after: 5)
    let earlier = ReplayQueue.Request(subscriber: own.subscriber, partition: [0], start: 4, end: 100)
    for request in [request(), own] { _ = queue.admit(request) }

    let removed = [earlier, request(after: 5), own, own].map { queue.remove($0) }

    #expect(removed == [false, false, true, false])
  }
}
