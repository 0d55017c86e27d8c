internal import Logging
internal import ObjectStorage
internal import Synchronization
internal import Timing

/// Repeats the steps that fail, logs that once, and knows which are failing now.
final class ProblemLog: Sendable {
  private let logger: Logger
  /// By goal. Each goal has one task.
  private let causes = Mutex<[String: any Error]>([:])

  init(logger: Logger) { self.logger = logger }

  var text: String { causes.withLock { $0.map { "cannot \($0): \($1)" } }.sorted().joined(separator: "; ") }

  var hasUploadRefusal: Bool { causes.withLock { $0.values.contains { $0 is UploadRefusal } } }

  /// Throws only if the task is cancelled. `goal` completes the sentence "cannot …".
  func retrying<Value>(
    _ goal: String, atLeastEvery maximum: Duration = .seconds(2),
    isolation: isolated (any Actor)? = #isolation,
    _ step: () async throws -> Value
  ) async throws -> Value {
    defer { causes.withLock { $0[goal] = nil } }
    var delay = Duration.zero
    while true {
      do {
        let value = try await step()
        if delay > .zero { logger.notice("can \(goal) again") }
        return value
      } catch {
        try Task.checkCancellation()
        let cause = "\(error)"
        if causes.withLock({ $0.updateValue(error, forKey: goal) }).map({ "\($0)" }) != cause {
          logger.warning("cannot \(goal), and will try again: \(cause)")
        }
      }
      delay = Backoff(initial: maximum / 32, maximum: maximum).delay(after: delay)
      try await Task.sleep(for: delay)
    }
  }
}
