import KubeStorage
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import WatchCache

@Suite(.timeLimit(.minutes(1))) struct EventOutletTests {
  /// A client whose connection has no room at every `fullEvery`th try.
  final class Client: Sendable {
    let seen = Mutex<[String]>([])
    let sentByOutlet = Atomic(0)
    private let tries = Atomic(0)

    func outlet(on loop: any EventLoop, format: Int, fullEvery: Int) -> EventOutlet {
      EventOutlet(
        on: loop, format: format,
        encode: { ByteBuffer(string: $0.compactMap(\.text).map { "\(format)\($0)\n" }.joined()) },
        hasRoom: { self.tries.add(1, ordering: .relaxed).newValue % fullEvery != 0 },
        send: { bytes, count in
          self.sentByOutlet.add(count, ordering: .relaxed)
          self.seen.withLock { $0 += String(buffer: bytes).split(separator: "\n").map(String.init) }
        })
    }
  }

  @Test func `each event arrives once and in order, through the outlet or from next`() async throws {
    // given watchers of all scopes, in two formats, on any loop
    let store = MemoryStore()
    let start = store.put("/things/a/0", "x|n1|first")
    var limits = CacheLimits()
    limits.queuedEvents = 8
    let cache = StoreCache(
      store: store, prefix: Things.prefix, indexedField: "node", limits: limits, attributes: Things.attributes
    )
    defer { cache.stop() }
    let watches = (0..<40).map { (scope: Things.scopes[$0 / 5], format: $0 % 2, client: Client()) }
    var tasks: [Task<Void, any Error>] = []
    for (number, (scope, format, client)) in watches.enumerated() {
      let watcher = try await cache.watch(WatchRequest(scope: scope, start: .after(start), bookmarks: false))
      let loop = MultiThreadedEventLoopGroup.singleton.next()
      let outlet = client.outlet(on: loop, format: format, fullEvery: [1, 2, 7, .max, .max][number % 5])
      tasks.append(
        Task {
          while let events = try await watcher.next(outlet: outlet) {
            client.seen.withLock { $0 += events.compactMap(\.text).map { "\(format)\($0)" } }
          }
        })
    }
    for round in 1...20 {
      // when writes come alone and in bursts
      for write in 0..<round % 13 {
        let value = [nil, "x|n1|\(round)", "y|n2|\(round)", "y|n1|\(round)"][(round + write) % 4]
        store.put("/things/\(write % 2 == 0 ? "a" : "b")/\(write % 3)", value)
      }
      // then
      let model = Model(store.content.withLock { $0.log })
      for (scope, format, client) in watches
      where round % 10 == 0 || !scope.isSingleKey && scope.matches == nil {
        let expected = model.events(scope, after: start).map { "\(format)\($0)" }
        while client.seen.withLock({ $0.count }) < expected.count, !Task.isCancelled { await Task.yield() }
        try #require(client.seen.withLock { $0 } == expected)
      }
    }
    #expect(watches.contains { $0.client.sentByOutlet.load(ordering: .relaxed) > 0 })
    for task in tasks { task.cancel() }
    for task in tasks { try await task.value }
  }
}
