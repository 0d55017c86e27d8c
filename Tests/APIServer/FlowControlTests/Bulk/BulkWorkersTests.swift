import Dispatch
import FlowControl
import HTTP
import KubeAccess
import MetricTypes
import NIOConcurrencyHelpers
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
    let workers = BulkWorkers(group, cores: 2)
    let isOver = Atomic(false)
    let (starts, started) = AsyncStream.makeStream(of: Void.self)

    try await withThrowingTaskGroup { tasks in
      let loop = LoopTaskExecutor(group.next())
      for _ in 0..<10 {
        tasks.addTask(executorPreference: loop) { @Sendable in
          await workers.run(for: FlowKey(name: "greedy")) {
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
        await workers.run(for: FlowKey(name: "modest")) { loop.loop.inEventLoop }
      }
      #expect(!isOnLoop)
    }
    await workers.shutDown()
    try await group.shutdownGracefully()
  }

  private func onLoop(_ body: (BulkWorkers, any EventLoop) async throws -> Void) async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let workers = BulkWorkers(group, cores: 2)
    try await withTaskExecutorPreference(LoopTaskExecutor(group.next())) {
      try await body(workers, group.next())
    }
    await workers.shutDown()
    try await group.shutdownGracefully()
  }

  @Test func `many fast streams leave their loop only one piece for each core at a time`() async throws {
    let pieces = NIOLockedValueBox((waiting: 0, most: 0))

    try await onLoop { workers, loop in
      await withDiscardingTaskGroup { group in
        for _ in 0..<100 {
          group.addTask {
            let output = Counter()
            await workers.run(for: FlowKey(name: "a"), output: output) {
              output.add(UInt64(BulkRequest.pieceBytes))
              pieces.withLockedValue { $0 = ($0.waiting + 1, max($0.most, $0.waiting + 1)) }
              loop.execute { pieces.withLockedValue { $0.waiting -= 1 } }
            }
          }
        }
      }
    }

    #expect(pieces.withLockedValue { $0.most } <= 2)
  }

  @Test func `a request leaves its loop at its first large step, and returns at its end`() async throws {
    try await onLoop { workers, loop in
      try await workers.serve(for: FlowKey(name: "a")) {
        try await RequestWork.offload(ifLarge: RequestWork.inlineBytes)
        #expect(loop.inEventLoop)
        try await RequestWork.offload(ifLarge: RequestWork.inlineBytes + 1)
        #expect(!loop.inEventLoop)
        try await loop.submit {}.get()
        #expect(!loop.inEventLoop)
      }
      #expect(loop.inEventLoop)
    }
  }

  @Test func `no request continues on the loop after it has offloaded itself`() async throws {
    try await onLoop { workers, loop in
      var stayed = 0
      for _ in 0..<300 {
        await workers.serve(for: FlowKey(name: "a")) {
          await RequestWork.offload()
          if loop.inEventLoop { stayed += 1 }
        }
      }
      #expect(stayed == 0)
    }
  }

  @Test(.timeLimit(.minutes(1))) func `a Lease is served while all workers are occupied`() async throws {
    let release = DispatchSemaphore(value: 0)
    @Sendable func occupyThread() { release.wait() }
    var lease = FlowKey(name: "0")
    lease.isLease = true
    try await onLoop { workers, loop in
      await withTaskGroup { tasks in
        for user in 0..<20 {
          tasks.addTask {
            await workers.run(for: FlowKey(name: "\(user)")) {
              occupyThread()
            }
          }
        }

        await workers.serve(for: lease) {
          await RequestWork.offload()
          #expect(!loop.inEventLoop)
        }

        for _ in 0..<20 { release.signal() }
      }
    }
  }
}
