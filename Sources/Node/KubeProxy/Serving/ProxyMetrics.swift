internal import MetricTypes
internal import Synchronization

/// What is counted outside the core. The names are upstream's.
final class ProxyMetrics: Sendable {
  struct Count: ~Copyable, Sendable {
    private let value = Atomic(0)

    var current: Double { Double(value.load(ordering: .relaxed)) }

    func add(_ amount: Int) { value.add(amount, ordering: .relaxed) }
  }

  let updateDurations = Histogram()
  let failedUpdates = Count()
  let deletedFlows = Count()

  func write(into text: inout MetricText) {
    let durations = "kubeproxy_sync_proxy_rules_duration_seconds"
    text.family(durations, .histogram, "How long it took to put an update into force.")
    updateDurations.write(durations, into: &text)
    let failures = "kubeproxy_sync_proxy_rules_nftables_sync_failures_total"
    text.family(failures, .counter, "Updates that failed.")
    text.sample(failures, "", failedUpdates.current)
    let flows = "kubeproxy_conntrack_reconciler_deleted_entries_total"
    text.family(flows, .counter, "Stale conntrack entries that were deleted.")
    text.sample(flows, "", deletedFlows.current)
  }
}
