internal import Host
internal import KubeObject

/// Waits for servers that are starting.
enum Retry {
  /// Calls `body` until it succeeds. When the time is up, the failure names the last error.
  static func run<Value>(
    _ what: String, timeout: Duration = .seconds(300), _ body: () async throws -> Value
  ) async throws -> Value {
    let start = ContinuousClock.now
    var hasExplained = false
    while true {
      do { return try await body() } catch {
        let (cause, waited) = ((error as? APIStatus)?.message ?? "\(error)", ContinuousClock.now - start)
        guard waited < timeout else {
          throw CommandFailure(
            "gave up waiting for \(what) after \(timeout.components.seconds) s: \(cause). See `journalctl -u tern` "
              + "and `tern doctor`, and then run this command again.")
        }
        if waited > .seconds(45), !exchange(&hasExplained, with: true) {
          StandardError.print("  Still waiting: \(cause). `journalctl -u tern` may say why.")
        }
      }
      // Each call costs a TLS handshake, and a machine that takes long has no CPU time to spare.
      try await Task.sleep(for: min(max((ContinuousClock.now - start) / 20, .milliseconds(250)), .seconds(3)))
    }
  }
}
