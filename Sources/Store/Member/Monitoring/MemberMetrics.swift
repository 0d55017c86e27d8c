internal import Host
internal import Keyspace
package import MetricTypes
internal import NIOCore
internal import Synchronization

/// What a member counts of leases, watch events and compactions, under etcd's names. No decision depends on it.
package final class MemberMetrics: Sendable {
  let leasesRenewed = Counter()
  let leasesExpired = Counter()
  let pendingEvents = Gauge()
  private let leasesGranted = Counter()
  private let leasesRevoked = Counter()
  private let leaseTTLs = Histogram(boundsInNanoseconds: (0..<24).map { UInt64(1_000_000_000) << UInt64($0) })
  private let compactionSteps = Histogram(writesMilliseconds: true)
  private let compactions = Histogram(
    boundsInNanoseconds: Histogram.etcdBounds.map { $0 * 100 }, writesMilliseconds: true)
  /// The start of the compaction that is under way, and the end of the last one in seconds since 1970.
  private let compaction = Mutex<(start: NIODeadline?, lastEnd: UInt64)>((nil, 0))

  func record(_ changes: [LeaseChange]) {
    for change in changes {
      switch change {
      case .granted(_, let ttl):
        leasesGranted.add()
        leaseTTLs.record(nanoseconds: UInt64(clamping: ttl) &* 1_000_000_000)
      case .revoked: leasesRevoked.add()
      case .checkpointed: break
      }
    }
  }

  func recordCompactionStep(since start: NIODeadline, isLast: Bool) {
    let now = NIODeadline.now()
    compactionSteps.record(nanoseconds: UInt64(clamping: (now - start).nanoseconds))
    compaction.withLock { state in
      let first = state.start ?? start
      state.start = first
      guard isLast else { return }
      compactions.record(nanoseconds: UInt64(clamping: (now - first).nanoseconds))
      state = (nil, Clocks.realtimeNanoseconds() / 1_000_000_000)
    }
  }

  package func register(in registry: MetricsRegistry) {
    _ = registry.counter("etcd_debugging_lease_granted_total", "Leases granted.", leasesGranted)
    _ = registry.counter("etcd_debugging_lease_revoked_total", "Leases revoked or expired.", leasesRevoked)
    _ = registry.counter("etcd_debugging_lease_renewed_total", "Renewals as the leader.", leasesRenewed)
    _ = registry.counter(
      "etcd_debugging_server_lease_expired_total", "Expiries as the leader.", leasesExpired)
    _ = registry.histogram("etcd_debugging_lease_ttl_total", "TTLs of granted leases in seconds.", leaseTTLs)
    _ = registry.histogram(
      "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds", "Duration of a compaction's steps.",
      compactionSteps)
    _ = registry.histogram(
      "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds", "Duration of compactions.", compactions
    )
    registry.register(
      "etcd_debugging_mvcc_db_compaction_last", "When the last compaction ended, or 0.", .gauge
    ) {
      "\(self.compaction.withLock { $0.lastEnd })"
    }
    registry.register(
      "etcd_debugging_mvcc_pending_events_total", "Applied events that wait to be passed to watches.", .gauge
    ) { "\(self.pendingEvents.current)" }
  }
}
