import MemberHealth

/// What one member said of itself at one moment, from its /metrics and, where those do not suffice, its /health.
struct MetricsSample: Hashable, Sendable {
  /// Nanoseconds of the monotonic clock.
  var time: UInt64
  var readiness: Readiness
  /// The alarm by which /health has failed, such as `NOSPACE`.
  var alarm: String?
  var isLeader: Bool
  var hasLeader: Bool
  var term: UInt64
  var commitIndex: UInt64
  var appliedIndex: UInt64
  var lastIndex: UInt64
  var proposalsPending: UInt64
  /// Each write adds one, however many keys it puts.
  var revision: UInt64
  var residentBytes: UInt64

  var isHealthy: Bool { readiness.isReady && alarm == nil }

  /// etcd and earlier releases export no readiness. And no metric tells the alarm of another, fenced member from one
  /// that restricts this member.
  static func needsHealth(_ metrics: PrometheusText) -> Bool {
    metrics.readiness == nil || metrics.count("tern_alarm_active") != 0
  }

  init(time: UInt64, isHealthy: Bool, alarm: String? = nil, metrics: PrometheusText) {
    (self.time, self.alarm) = (time, alarm)
    isLeader = metrics.count("etcd_server_is_leader") == 1
    hasLeader = metrics.count("etcd_server_has_leader") == 1
    // An earlier release has only its /health. That is read after /metrics, which can be from before the election
    // that made the member healthy.
    readiness =
      metrics.readiness ?? (!hasLeader ? .noLeader : isHealthy || alarm != nil ? .ready : .starting)
    term = metrics.count("tern_raft_term") ?? 0
    commitIndex = metrics.count("etcd_server_proposals_committed_total") ?? 0
    appliedIndex = metrics.count("etcd_server_proposals_applied_total") ?? 0
    lastIndex = metrics.count("tern_raft_last_index") ?? 0
    proposalsPending = metrics.count("etcd_server_proposals_pending") ?? 0
    revision = metrics.count("etcd_debugging_mvcc_current_revision") ?? 0
    residentBytes = metrics.count("process_resident_memory_bytes") ?? 0
  }
}

extension PrometheusText {
  fileprivate var readiness: Readiness? { state("tern_member_readiness").flatMap { Readiness(reported: $0) } }
}
