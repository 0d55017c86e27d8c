/// Runs `body`, and throws `timeoutError` if it has not returned in time.
///
/// At the timeout `body` is cancelled. This function still waits for it to end, so `body` must respond to
/// cancellation. A negative timeout counts as zero, and one beyond 68 years as that, because a timeout may come
/// from a user's object and must not overflow the clock.
package func withTimeout<Value: Sendable>(
  _ timeout: Duration, throwing timeoutError: @autoclosure @escaping @Sendable () -> any Error,
  _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await withThrowingTaskGroup(of: Value.self) { group in
    group.addTask(operation: body)
    group.addTask {
      try await Task.sleep(for: min(max(timeout, .zero), .seconds(Int32.max)))
      throw timeoutError()
    }
    defer { group.cancelAll() }
    guard let value = try await group.next() else { preconditionFailure("the group has two tasks") }
    return value
  }
}
