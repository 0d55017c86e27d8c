/// Calls `attempt` until it succeeds, and throws its last error when `timeout` has passed or the task is cancelled.
///
/// The pause between attempts grows with the time waited, because a machine that takes long has no CPU time to
/// spare for handshakes. `onFailure` gets each error after which another attempt follows, with the time waited.
package func retry<Value, Failure: Error>(
  upTo timeout: Duration, onFailure: (Failure, Duration) -> Void = { _, _ in },
  _ attempt: () async throws(Failure) -> Value
) async throws(Failure) -> Value {
  let start = ContinuousClock.now
  while true {
    do {
      return try await attempt()
    } catch {
      let waited = ContinuousClock.now - start
      guard waited < timeout, !Task.isCancelled else { throw error }
      onFailure(error, waited)
      let pause = min(.milliseconds(100) + waited / 10, .seconds(3))
      guard (try? await Task.sleep(for: pause)) != nil else { throw error }
    }
  }
}
