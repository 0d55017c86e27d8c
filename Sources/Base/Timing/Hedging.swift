/// Starts another attempt after each `interval` without a result, up to `count` in all. Each gets its number, from 0.
///
/// Only the first success cancels the others, so a peer that is slower than `interval` still succeeds. An error is
/// thrown when no other attempt is under way. `attempt` must respond to cancellation.
package func hedge<Value: Sendable>(
  upTo count: Int, every interval: Duration, _ attempt: @escaping @Sendable (Int) async throws -> Value
) async throws -> Value {
  // A nil result starts the next attempt.
  try await withThrowingTaskGroup(of: Result<Value, any Error>?.self) { group in
    defer { group.cancelAll() }
    var (started, failed) = (0, 0)
    group.addTask { nil }
    while let result = try await group.next() {
      switch result {
      case .success(let value): return value
      case .failure(let error):
        failed += 1
        if failed == started { throw error }
      case nil:
        group.addTask { [started] in
          do { return .success(try await attempt(started)) } catch { return .failure(error) }
        }
        started += 1
        guard started < count else { continue }
        group.addTask {
          try await Task.sleep(for: interval)
          return nil
        }
      }
    }
    preconditionFailure("the last attempt returns or throws")
  }
}
