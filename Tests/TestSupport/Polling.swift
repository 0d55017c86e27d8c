/// What `eventually` throws at its deadline.
package struct PollingTimeout: Error, CustomStringConvertible {
  package let description: String
}

/// Polls until `condition` holds, and throws `PollingTimeout` if it still does not after `timeout`.
///
/// The last attempt begins after the deadline, so a pause of the test's own process is not taken for a timeout.
package func eventually(
  timeout: Duration = .seconds(30), file: String = #fileID, line: Int = #line,
  _ condition: () async throws -> Bool
) async throws {
  let deadline = ContinuousClock.now + timeout
  while true {
    let isLastAttempt = ContinuousClock.now >= deadline
    if try await condition() { return }
    if isLastAttempt {
      throw PollingTimeout(description: "the condition at \(file):\(line) did not hold within \(timeout)")
    }
    try await Task.sleep(for: .milliseconds(5))
  }
}

/// Returns the first value that `attempt` gives, polling with `eventually`.
package func eventualValue<Value>(
  timeout: Duration = .seconds(30), file: String = #fileID, line: Int = #line,
  _ attempt: () async throws -> Value?
) async throws -> Value {
  var value: Value?
  try await eventually(timeout: timeout, file: file, line: line) {
    value = try await attempt()
    return value != nil
  }
  guard let value else { preconditionFailure("the condition held without a value") }
  return value
}
