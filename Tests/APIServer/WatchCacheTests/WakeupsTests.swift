import KubeStorage
import NIOCore
import NIOEmbedded
import TestSupport
import Testing

@testable import WatchCache

@Suite struct WakeupsTests {
  @Test func `each loop sends to its own watchers, and encodes equal events once for each format`() throws {
    let (test, log) = (TestCache(), Recorder<String>())
    let loops = [EmbeddedEventLoop(), EmbeddedEventLoop()]
    let clients = [
      (0, 1, "x"), (1, 1, "x"), (0, 2, "x"), (0, 2, "x"), (0, 2, "y"), (0, 2, "y"), (1, 1, "x"), (1, 1, "x"),
    ]
    let tasks = clients.enumerated().map { number, client in
      let (loop, format, label) = client
      let outlet = EventOutlet(
        on: loops[loop], format: format,
        encode: { ByteBuffer(string: "\($0.map(\.revision)) of \(number)") }, hasRoom: { number != 7 },
        send: { bytes, _ in log.add(String(buffer: bytes)) })
      let request = WatchRequest(scope: Things.scope(label: label), start: .after(0), bookmarks: false)
      return test.time.start { [cache = test.cache] in
        try await cache.watch(request).next(outlet: outlet)?.count
      }
    }
    let writes = [Things.object("a/1", "x||", at: 2), Things.object("a/2", "y||", at: 3)].map(
      CacheState.Write.put)

    test.cache.changeState { $0.apply(writes, upTo: 3, now: 0) }.deliver()

    loops[0].run()
    #expect(log.values == ["[2] of 0", "[2] of 2", "[2] of 2", "[3] of 4", "[3] of 4"])
    loops[1].run()
    #expect(log.values.dropFirst(5) == ["[2] of 1", "[2] of 1"])
    #expect(tasks.dropLast().allSatisfy { $0.isWaiting } && tasks[7].value == 1)
  }
}
