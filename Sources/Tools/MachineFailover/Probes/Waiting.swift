import Host
import KubeObject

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
  let start = ContinuousClock.now
  let deadline = start + timeout
  while true {
    do {
      return try await attempt()
    } catch {
      guard ContinuousClock.now < deadline else {
        throw CommandFailure("cannot \(action): \(describe(error))")
      }
    }
    // The dashboard waits for as long as a machine is away, which may be an hour.
    try await Task.sleep(for: min(.milliseconds(100) + (.now - start) / 10, .seconds(5)))
  }
}

func describe(_ error: any Error) -> String { (error as? APIStatus)?.message ?? "\(error)" }
