internal import KubeObject
internal import Logging
internal import Timing

/// Repeats a step that observes, acts and then waits for a change.
enum RetryLoop {
  private static let backoff = Backoff(initial: .milliseconds(100), maximum: .seconds(5))
  /// Fewer failures in a row are part of each start, while the servers come up.
  private static let failuresToWarn = 10
  /// That many take about an hour.
  private static let failuresToWarnAgain = 720

  /// Runs until the task is cancelled. `goal` completes the sentence "cannot …".
  static func run(_ goal: String, logger: Logger, _ step: () async throws -> Void) async {
    var failures = 0
    while !Task.isCancelled {
      do {
        try await step()
        failures = 0
      } catch {
        failures += 1
        let cause = error.explanation
        logger.log(
          level: failures % failuresToWarnAgain == failuresToWarn ? .warning : .debug,
          "cannot \(goal), and will try again: \(cause)")
      }
      try? await Task.sleep(for: backoff.delay(afterFailures: max(failures, 1)))
    }
  }
}
