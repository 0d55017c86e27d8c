internal import Synchronization

/// How long one request has waited for admission webhooks, which does not count against the API server's SLI.
package final class WebhookTime: Sendable {
  /// That of the request which this task serves. Reads and the server's own writes have none.
  @TaskLocal package static var current: WebhookTime?

  private let total = Mutex(Duration.zero)

  package init() {}

  package var duration: Duration { total.withLock { $0 } }

  /// Calls that run at the same time belong in one `wait`.
  package static func measure<Value, Failure>(_ wait: () async throws(Failure) -> Value) async throws(Failure)
    -> Value
  {
    let start = ContinuousClock.now
    defer { current?.total.withLock { $0 += .now - start } }
    return try await wait()
  }
}
