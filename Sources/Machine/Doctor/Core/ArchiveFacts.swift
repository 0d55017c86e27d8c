internal import KubeObject

/// The state of the backups of `tern backup schedule`.
struct ArchiveFacts: Sendable {
  /// An idle cluster's report can be a minute behind, and twice the flush interval more.
  private static let maxLag: Int64 = 300

  var isScheduled: Bool
  /// The last moment that can be restored, in seconds since 1970, or 0.
  var restorable: Int64
  var problem = ""

  func finding(at now: Timestamp) -> Finding {
    let lag = max(now.seconds - restorable, 0)
    let state =
      restorable == 0
      ? "it has no full backup yet" : "it can restore the state of \(Duration.seconds(lag).rounded) ago"
    guard isScheduled else {
      return Finding(
        .warning, "archive", "backups are no longer scheduled, as after a restore",
        remedy: "Run `tern backup schedule URL` again, or `tern backup unschedule`.")
    }
    if problem.isEmpty, let future = FutureDate(Timestamp(seconds: restorable), at: now) {
      return future.finding(
        "archive", of: "its last moment",
        otherwise: "the archiver corrects that within a minute, unless it is stuck")
    }
    guard !problem.isEmpty || lag > Self.maxLag else { return Finding(.ok, "archive", state) }
    return Finding(
      .warning, "archive", problem.isEmpty ? state : "\(state), and the archiver \(problem)",
      remedy: "Check the bucket or the folder, and `journalctl -u tern -g archiver` on the masters.")
  }
}
