/// The intervals of an archiver: `--flush-interval`, `--every` and `--keep`, and those that follow from them.
struct ArchivePolicy: Sendable {
  static let defaultKeepSeconds: UInt32 = 7 * 86400
  static let auditInterval = Duration.seconds(3600)

  var flush: Duration
  var every: Duration
  var keep: Duration

  /// The time between two marks.
  var pace: Duration { min(flush, .seconds(1)) }
  /// Each report is a change, so the archive of an idle store advances this often.
  var reportInterval: Duration { min(.seconds(30), flush * 6) }
  /// Between two passes of retention while the bucket refuses uploads.
  var retentionInterval: Duration { flush * 20 }

  /// What this timeline asks of the others' archivers. However short `keep` is, an idle store must not seem to have ended.
  var keepSeconds: UInt32 {
    UInt32(min(max(keep, (reportInterval + flush) * 3) / .seconds(1), Double(UInt32.max)).rounded(.up))
  }
}
