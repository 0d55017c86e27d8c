/// The flags that are accepted and have no effect. None of them restricts access: such a flag belongs in `Flag`.
enum IgnoredFlags {
  static let kinds: [String: FlagKind] = Dictionary(
    uniqueKeysWithValues: rows.flatMap { kind, names in
      names.split(whereSeparator: \.isWhitespace).map { (String($0), kind) }
    })

  /// With an empty data directory these are errors, because the member would found a cluster of its own.
  static let discovery = ["discovery", "discovery-srv", "discovery-endpoints", "discovery-token"]

  static let featureGates = [
    "AllAlpha", "AllBeta", "CompactHashCheck", "FastLeaseKeepAlive", "InitialCorruptCheck", "LeaseCheckpoint",
    "LeaseCheckpointPersist", "PriorityRequest", "SetMemberLocalAddr", "StopGRPCServiceOnDefrag",
    "TxnModeWriteWithSharedBuffer",
  ]

  private static let rows: [(FlagKind, String)] = [
    (
      .boolean,
      """
      discovery-insecure-skip-tls-verify discovery-insecure-transport enable-distributed-tracing
      enable-log-rotation enable-pprof enable-v2 experimental-compact-hash-check-enabled
      experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist
      experimental-initial-corrupt-check experimental-stop-grpc-service-on-defrag
      experimental-txn-mode-write-with-shared-buffer initial-election-tick-advance memory-mlock
      next-cluster-version-compatible pre-vote socket-reuse-address socket-reuse-port unsafe-no-fsync
      """
    ),
    (
      .integer,
      """
      backend-batch-limit bootstrap-defrag-threshold-megabytes compaction-batch-limit
      distributed-tracing-sampling-rate max-learners max-snapshots max-wals proxy-dial-timeout
      proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout
      snapshot-catchup-entries snapshot-count
      """
    ),
    (
      .duration,
      """
      backend-batch-interval compact-hash-check-time compaction-sleep-interval discovery-dial-timeout
      discovery-keepalive-time discovery-keepalive-timeout discovery-request-timeout downgrade-check-time
      grpc-keepalive-min-time raft-read-timeout
      raft-write-timeout warning-apply-duration warning-unary-request-duration
      """
    ),
    (
      .text,
      """
      backend-bbolt-freelist-type client-cert-file client-key-file discovery discovery-cacert discovery-cert
      discovery-endpoints discovery-fallback discovery-key discovery-password discovery-proxy discovery-srv
      discovery-srv-name discovery-token discovery-user distributed-tracing-address
      distributed-tracing-instance-id distributed-tracing-service-name experimental-enable-v2v3 feature-gates
      log-package-levels log-rotation-config-json logger metrics proxy v2-deprecation wal-dir
      """
    ),
    (
      .obsolete,
      """
      cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer
      max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot
      test.coverprofile test.outputdir v vv
      """
    ),
  ]
}
