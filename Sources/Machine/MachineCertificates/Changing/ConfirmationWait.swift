internal import Host
internal import KubeObject

/// Waits until all machines have confirmed a change, and says meanwhile which have not.
struct ConfirmationWait {
  let timeout: Duration
  let progress: @Sendable (String) -> Void

  /// `laggards` describes those that have not. It may fail for a while, as a member does that gets a new certificate.
  func run(advice: String, _ laggards: () async throws -> [String]) async throws {
    let start = ContinuousClock.now
    var (shown, shownAt) = ("", start)
    while true {
      var text: String
      do {
        let late = try await laggards()
        guard !late.isEmpty else { return }
        text =
          late.prefix(10).joined(separator: ", ") + (late.count > 10 ? " and \(late.count - 10) more" : "")
      } catch {
        text = "the cluster (\(error.explanation))"
      }
      guard .now - start < timeout else {
        throw CommandFailure("no confirmation within \(timeout.components.seconds) s from \(text). \(advice)")
      }
      if text != shown, .now - shownAt >= .seconds(5) {
        progress("  waiting for \(text)")
        (shown, shownAt) = (text, .now)
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
