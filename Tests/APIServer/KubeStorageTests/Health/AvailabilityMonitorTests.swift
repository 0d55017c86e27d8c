import NIOCore
import Synchronization
import TestSupport
import Testing

@testable import KubeStorage

@Suite(.serialized) struct AvailabilityMonitorTests {
  private final class Stalls: Sendable {
    let members = Mutex<[Int]>([])
  }

  @Test(arguments: TestCluster.systems)
  func `the verdict follows a store that loses a member, loses all, and returns`(system: TestCluster.System)
    async throws
  {
    let cluster = try await TestCluster.start(system, size: 3)
    let store = cluster.store()
    let stalled = Stalls()
    await withThrowingTaskGroup { group in
      group.addTask {
        await store.monitorAvailability { index in stalled.members.withLock { $0.append(index) } }
      }
      await #expect(throws: Never.self) { try await failAndRecover(cluster, store, stalled) }
      group.cancelAll()
    }
    await store.shutdown()
  }

  private func failAndRecover(_ cluster: TestCluster, _ store: EtcdStore, _ stalled: Stalls) async throws {
    try await eventually { store.health.problem == nil && store.epoch.knownRevision > 0 }

    // Probes are judged on this loop, so none can find a stall meanwhile.
    let stallsAfterPings = try await store.lanes[0].eventLoop.submit {
      let earlier = stalled.members.withLock { $0.count }
      for areMissed in [true, false] { store.recordPings(of: 1, areMissed: areMissed) }
      return stalled.members.withLock { $0.count } - earlier
    }.get()
    #expect(stallsAfterPings == 0)

    cluster.kill(2)
    try await eventually { store.health.avoidances.map { $0 != nil } == [false, false, true] }
    #expect(stalled.members.withLock { $0.contains(2) })

    for index in 0..<2 { cluster.kill(index) }
    try await eventually { store.outage != nil }
    await #expect(throws: StoreFailure.self) { try await store.get(key("a")) }

    for index in 0..<3 { try cluster.start(index) }
    try await eventually { store.outage == nil && store.health.avoidances.allSatisfy { $0 == nil } }
    #expect(try await store.get(key("a")).object == nil)
  }
}
