internal import Host
internal import KubeObject

/// Waits for servers that are starting.
enum Patience {
  /// Calls `body` until it succeeds. When the time is up, the failure names the last error.
  static func retrying<Value>(
    _ what: String, for limit: Duration = .seconds(300), _ body: () async throws -> Value
  ) async throws -> Value {
    let start = ContinuousClock.now
    var hasExplained = false
    while true {
      do { return try await body() } catch {
        let (cause, waited) = ((error as? APIStatus)?.message ?? "\(error)", ContinuousClock.now - start)
        guard waited < limit else {
          throw CommandFailure(
            "gave up waiting for \(what) after \(limit.components.seconds) s: \(cause). See `journalctl -u tern` "
              + "and `tern doctor`, and then run this command again.")
        }
        if waited > .seconds(45), !exchange(&hasExplained, with: true) {
          StandardError.print("  Still waiting: \(cause). `journalctl -u tern` may say why.")
        }
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }
}
