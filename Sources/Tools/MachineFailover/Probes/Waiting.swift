import Host
import KubeObject
import Timing

/// Returns whether the condition came to hold in time. It gives up when the task is cancelled.
func wait(upTo timeout: Duration, until condition: () -> Bool) async -> Bool {
  let deadline = ContinuousClock.now + timeout
  while !condition() {
    guard ContinuousClock.now < deadline, !Task.isCancelled else { return false }
    try? await Task.sleep(for: .milliseconds(10))
  }
  return true
}

/// Repeats `attempt` until it succeeds. `action` completes the words "cannot …".
func retry<Value>(
  _ action: String, upTo timeout: Duration = .seconds(60), _ attempt: () async throws -> Value
) async throws -> Value {
  do {
    return try await retry(upTo: timeout, attempt)
  } catch {
    try Task.checkCancellation()
    throw CommandFailure("cannot \(action): \(error.explanation)")
  }
}
