package import Logging

/// Identifies a log message for programs, so that its text is free to change. The simulator uses these to
/// observe what only the log reports.
package enum MemberEvent: String, Sendable {
  case snapshotInstalled = "snapshot-installed"
  case tornWriteDiscarded = "torn-write-discarded"
  case proposalsRetried = "proposals-retried"
  case dataQuarantined = "data-quarantined"
  case memberIDChanged = "member-id-changed"
  case slowLeaderTransferred = "slow-leader-transferred"
  case withdrawn = "member-withdrawn"
  case backInService = "member-back-in-service"

  private static let key = "event"

  /// Returns the event of a log message, or nil if the message has none.
  package init?(metadata: Logger.Metadata?) {
    guard let value = metadata?[Self.key] else { return nil }
    self.init(rawValue: value.description)
  }

  /// Returns the metadata for a log message that reports this event.
  func metadata(_ details: Logger.Metadata) -> Logger.Metadata {
    var metadata = details
    metadata[Self.key] = .string(rawValue)
    return metadata
  }
}
