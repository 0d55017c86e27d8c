import Keyspace
import Logging
import MetricTypes
import NIOCore
import NIOPosix
import StoreAuthorization
import Synchronization
import Testing

@testable import EtcdServer

struct UncachedReadsTests {
  private final class Faults: Sendable {
    let count = Atomic(5)
  }

  /// Keeps its work until the test runs it, as a disk that is slow to answer would.
  private final class HeldPool: BlockingPool {
    private let held = Mutex<[@Sendable (NIOThreadPool.WorkItemState) -> Void]>([])

    func submit(_ work: @escaping @Sendable (NIOThreadPool.WorkItemState) -> Void) {
      held.withLock { $0.append(work) }
    }

    func run() {
      for work in held.withLock({ exchange(&$0, with: []) }) { work(.active) }
    }
  }

  private func query(_ key: UInt8) -> RangeQuery { RangeQuery(range: KeyRange(start: [key], end: .single)) }

  @Test func `reads leave the event loop only for a while after a major fault`() {
    let faults = Faults()
    let reads = UncachedReads { faults.count.load(ordering: .relaxed) }
    func isActive(at milliseconds: Int64) -> Bool {
      reads.isActive(at: .uptimeNanoseconds(0) + .milliseconds(milliseconds))
    }

    let before = isActive(at: 1000)
    faults.count.wrappingAdd(1, ordering: .relaxed)

    #expect(
      [before, isActive(at: 1002), isActive(at: 1240), isActive(at: 1260)] == [false, true, true, false])
  }

  @Test func `a rare fault does not send all reads to other threads`() {
    let faults = Faults()
    let reads = UncachedReads { faults.count.load(ordering: .relaxed) }

    faults.count.wrappingAdd(1, ordering: .relaxed)

    #expect((0..<5000).count { _ in reads.isActive(at: .uptimeNanoseconds(1)) } == 1024)
  }

  @Test func `a prefetch is remembered for its own query, and not for long`() {
    let reads = UncachedReads(majorFaults: nil)
    let now = NIODeadline.uptimeNanoseconds(0)

    reads.recordPrefetch(query(1), at: now)

    #expect(reads.wasPrefetched(query(1), at: now + .seconds(1)))
    #expect(!reads.wasPrefetched(query(2), at: now))
    #expect(!reads.wasPrefetched(query(1), at: now + .seconds(20)))
  }

  @Test(.timeLimit(.minutes(1)))
  func `only reads of the file wait for a prefetch, and only so many`() async throws {
    let (member, pool) = (try TestMember(), HeldPool())
    member.lag(by: [.put(PutRequest(key: [1], value: [1])), .put(PutRequest(key: [2], value: [2]))])
    member.catchUp()
    _ = try member.keyspace.store.checkpoint()
    member.lag(by: [.put(PutRequest(key: [3], value: [3]))])
    member.catchUp()
    var limits = ServiceLimits()
    limits.maxPrefetches = 1
    let context = ServiceContext(
      member: member, limits: limits, metrics: ServerMetrics(MetricsRegistry()),
      logger: Logger(label: "test"),
      version: "3.6.0", pools: WorkerPools(all: pool))
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let done = loop.makePromise(of: Void.self)

    let waits = [3, 1, 2].map { context.prefetch([query($0)], for: .anonymous, on: loop) { done.succeed() } }
    pool.run()

    #expect(waits == [false, true, false])
    try await done.futureResult.get()
    #expect(context.prefetch([query(2)], for: .anonymous, on: loop) {})
  }
}
