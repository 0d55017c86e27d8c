# Prometheus alerts for Tern's masters. They expect one scrape job for each cluster, with "etcd" or "tern" in its
# name, that scrapes only the masters. docs/operate/monitoring.md explains them.
groups:
  - name: tern-availability
    rules:
      - alert: TernMemberDown
        expr: up{job=~".*(etcd|tern).*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped. Restart or replace it before another member fails."
      - alert: TernNoLeader
        expr: etcd_server_has_leader{job=~".*(etcd|tern).*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader and serves no writes. Its log says what it waits for."
      - alert: TernPeerUnreachable
        expr: etcd_network_active_peers{job=~".*(etcd|tern).*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach member {{ $labels.Remote }}. Check the network and certificates."
      - alert: TernFrequentElections
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*(etcd|tern).*"}[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} keeps changing. Give it more CPU or a longer election timeout."
      - alert: TernLearnerNotPromoted
        expr: etcd_server_is_learner{job=~".*(etcd|tern).*"} == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not voted for an hour. Promote or remove it."
      - alert: TernRequestsFailing
        expr: >-
          sum by (job, instance) (rate(grpc_server_handled_total{job=~".*(etcd|tern).*", grpc_type="unary",
          grpc_code=~"Internal|Unavailable|DataLoss|ResourceExhausted"}[5m]))
          / sum by (job, instance) (rate(grpc_server_handled_total{job=~".*(etcd|tern).*", grpc_type="unary"}[5m]))
          > 0.02
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "More than 2% of the requests to {{ $labels.instance }} fail. See its log and its other alerts."

  - name: tern-latency
    rules:
      - alert: TernRequestsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(grpc_server_handling_seconds_bucket{
          job=~".*(etcd|tern).*", grpc_service="etcdserverpb.KV"}[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of the reads and writes at {{ $labels.instance }} take over 250 ms. Check its disk and load."
      - alert: TernDiskSlow
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(etcd|tern).*"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1% of the log's syncs at {{ $labels.instance }} take over 100 ms. Give it a disk of its own."
      - alert: TernPeerSlow
        expr: >-
          histogram_quantile(0.99,
          rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*(etcd|tern).*"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Round trips from {{ $labels.instance }} to {{ $labels.To }} exceed 50 ms. Check the election timeout."
      - alert: TernApplyLagging
        expr: tern_raft_commit_index{job=~".*(etcd|tern).*"} - tern_raft_applied_index > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} applies writes more slowly than they are committed. Check its disk and CPU."

  - name: tern-data
    rules:
      - alert: TernCorruptAlarm
        expr: max by (job) (tern_alarm_active{job=~".*(etcd|tern).*", type="CORRUPT"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "A member of {{ $labels.job }} has data that differs. `etcdctl alarm list` names it."
      - alert: TernNoSpaceAlarm
        expr: max by (job) (tern_alarm_active{job=~".*(etcd|tern).*", type="NOSPACE"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} is over its quota and refuses writes. Compact, defragment and disarm the alarm."
      - alert: TernQuotaAlmostUsed
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*(etcd|tern).*"} / etcd_server_quota_backend_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80% of its quota. Compact and defragment, or raise the quota."
      - alert: TernDiskFull
        expr: tern_checkpoint_lacks_space{job=~".*(etcd|tern).*"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no room for checkpoints, and writes will stop. Free some disk space."
      - alert: TernMemberNotReady
        expr: tern_member_readiness{job=~".*(etcd|tern).*", state!="ready"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot take writes: {{ $labels.state }}. `tern status` says what to do."
      - alert: TernBackupsFailing
        expr: increase(tern_snapshot_failures_total{job=~".*(etcd|tern).*"}[6h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A scheduled snapshot of {{ $labels.instance }} has failed. Its log says why."
      - alert: TernArchiveFailing
        expr: max by (job) (tern_archive_failing{job=~".*(etcd|tern).*"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The archiver of {{ $labels.job }} keeps failing. Its log and `tern doctor` say why."
      - alert: TernArchiveStale
        expr: time() - max by (job) (tern_archive_restorable_timestamp_seconds{job=~".*(etcd|tern).*"} > 0) > 600
        labels: {severity: critical}
        annotations:
          summary: "The archive of {{ $labels.job }} lacks over 10 minutes of writes. Check the archiver and its bucket."

  - name: tern-resources
    rules:
      - alert: TernCertificateExpiring
        expr: tern_tls_certificate_expiry_timestamp_seconds{job=~".*(etcd|tern).*"} - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} expires within 14 days. Renew it."
      - alert: TernFileDescriptorsLow
        expr: process_open_fds{job=~".*(etcd|tern).*"} / process_max_fds > 0.7
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit on connections. Look for a client that leaks them."
