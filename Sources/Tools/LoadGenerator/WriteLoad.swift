import EtcdAPI
package import EtcdClient
import HTTP2
import NIOCore
import NIOPosix
import Synchronization

/// One run of a light, steady load of puts, which makes a failover visible.
///
/// It overwrites a fixed set of keys. Each put still adds a revision, and a compaction would remove the history
/// of other keys too, so the run is limited in time instead.
///
/// The keys have a lease, and are deleted by revoking it. A put that has timed out may still be committed after
/// that, and then fails instead of leaving its key behind.
package final class WriteLoad: Sendable {
  package static let prefix = "dashboard-load/"
  /// Puts a second.
  package static let rate = 500
  package static let maxDuration = Duration.seconds(600)

  private let plan: BenchPlan
  private let counters = LoadCounters()

  package init(store: StoreAccess) {
    var plan = BenchPlan(
      workload: .put, store: store, connections: store.endpoints.count, clients: 32 * store.endpoints.count,
      watchers: 0, rate: Double(Self.rate), keySize: Self.prefix.utf8.count + 4, valueSize: 64, keys: 1000,
      distribution: .sequential, consistency: .linearizable, readRatio: 0,
      extent: .duration(TimeAmount(Self.maxDuration)), warmup: .zero, timeout: .seconds(1), threads: 1,
      seed: 1,
      preloads: false)
    plan.keyPrefix = Array(Self.prefix.utf8)
    self.plan = plan
  }

  package var writes: Int { counters.operations.load(ordering: .relaxed) }
  package var errors: Int { counters.errors.load(ordering: .relaxed) }

  /// Why the latest put failed, unless one has succeeded since.
  package var problem: String? {
    guard let failure = counters.lastFailure.withLock({ $0 }), failure.operations == writes else {
      return nil
    }
    // NIO describes a socket's error at length.
    let cause = ["Connection refused", "Connection reset"].first { failure.message.contains($0) }
    return cause?.lowercased() ?? String(failure.message.prefix(200))
  }

  /// Writes until the task is cancelled or the time is up, and then deletes its keys.
  package func run() async {
    var options = plan.store.options
    options.timeout = plan.timeout
    guard let client = try? await EtcdClient.make(endpoints: plan.store.endpoints, options: options) else {
      return
    }
    let end = ContinuousClock.now + Self.maxDuration
    if let lease = await grantLease(client, until: end) {
      await write(with: lease, until: end)
      // A task of its own is not cancelled.
      await Task { await Self.revokeLease { _ = try await client.leaseRevoke(lease) } }.value
    }
    await client.shutdown()
  }

  /// Returns nil if the run ends before the store has a quorum.
  private func grantLease(_ client: EtcdClient, until end: ContinuousClock.Instant) async -> Int64? {
    while !Task.isCancelled, ContinuousClock.now < end {
      do {
        return try await client.leaseGrant(timeToLive: Self.maxDuration.components.seconds + 60).id
      } catch {
        counters.record(error)
        try? await Task.sleep(for: .milliseconds(100))
      }
    }
    return nil
  }

  private func write(with lease: Int64, until end: ContinuousClock.Instant) async {
    var plan = plan
    plan.keyLease = lease
    plan.extent = .duration(TimeAmount(max(end - ContinuousClock.now, .zero)))
    let eventLoop = MultiThreadedEventLoopGroup.singleton.next()
    let made = eventLoop.submit { [plan, counters] in
      let load = LoadLoop(
        plan: plan, index: 0, loops: 1, connections: 0..<plan.connections, counters: counters, on: eventLoop)
      return NIOLoopBound(load, eventLoop: eventLoop)
    }
    let finished = made.flatMap { load in load.value.run(from: .now()).map { load.value.shutdown() } }
    await withTaskCancellationHandler {
      try? await finished.get()
    } onCancel: {
      made.whenSuccess { $0.value.stop() }
    }
  }

  /// Repeats a request that meets a failover, which is what the load is for. Without a quorum it gives up, and the
  /// keys stay until the lease expires.
  static func revokeLease(using request: () async throws -> Void) async {
    for _ in 0..<5 {
      do {
        return try await request()
      } catch {
        // An earlier request has taken effect, although its response was lost.
        if (error as? CallFailure)?.status.code == .notFound { return }
      }
    }
  }
}
