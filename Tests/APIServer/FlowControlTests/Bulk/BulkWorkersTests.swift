import FlowControl
import HTTP
import NIOCore
import NIOPosix
import Synchronization
import Testing

@Suite("Bulk workers")
struct BulkWorkersTests {
  @Test(
    "A user's endless work stops neither the event loop's sockets nor another user", .timeLimit(.minutes(1)))
  func isolation() async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let workers = BulkWorkers(group)
    let isOver = Atomic(false)
    let (starts, started) = AsyncStream.makeStream(of: Void.self)

    try await withThrowingTaskGroup { tasks in
      let loop = LoopTaskExecutor(group.next())
      for _ in 0..<10 {
        tasks.addTask(executorPreference: loop) { @Sendable in
          await workers.run(for: "greedy") {
            started.yield()
            while !isOver.load(ordering: .relaxed) { await Task.yield() }
          }
        }
      }
      defer { isOver.store(true, ordering: .relaxed) }
      for await _ in starts.prefix(10) {}

      // The server closes a connection once it has accepted it, which takes two polls of the loop.
      let server = try await ServerBootstrap(group: group).childChannelInitializer { $0.close() }
        .bind(host: "127.0.0.1", port: 0).get()
      let client = try await ClientBootstrap(group: group).connect(to: #require(server.localAddress)).get()
      try await client.closeFuture.get()
      let isOnLoop = await withTaskExecutorPreference(loop) {
        await workers.run(for: "modest") { loop.loop.inEventLoop }
      }
      #expect(!isOnLoop)
    }
    await workers.shutDown()
    try await group.shutdownGracefully()
  }
}
