import BackupFile
import Bytes
import Keyspace
import MetricTypes

/// Each member serves the archiver's last report, so that the metrics need no other target, and outlast the archiver.
enum ArchiveMetrics {
  static func register(_ keyspace: Keyspace, in registry: MetricsRegistry) {
    @Sendable func status() -> ArchiveStatus? {
      let query = RangeQuery(range: KeyRange(start: Array(ArchiveStatus.key.utf8), end: .single))
      return (try? keyspace.range(query))?.result.keyValues.first.map {
        ArchiveStatus(parsing: $0.value.array)
      }
    }
    registry.register(
      "tern_archive_restorable_timestamp_seconds",
      "The last moment that the archive of backups can restore, or 0 if there is none.", .gauge
    ) { "\((status()?.moment ?? 0) / 1000)" }
    registry.register(
      "tern_archive_failing", "1 while the archiver reports a problem, or has no full backup yet.", .gauge
    ) {
      status().map { !$0.problem.isEmpty || $0.moment == 0 } == true ? "1" : "0"
    }
  }
}
