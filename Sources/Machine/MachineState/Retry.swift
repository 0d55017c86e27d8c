internal import Host
internal import KubeObject
internal import Programs
internal import Timing

/// Waits for servers that are starting.
package enum Retry {
  /// For calls of systemctl, which fail for a moment while systemd reloads or its bus is busy.
  package static func systemd(_ body: () async throws -> Void) async throws {
    guard Program("systemctl").path != nil else { return try await body() }
    try await run("systemd", timeout: .seconds(60), body)
  }

  /// Calls `body` until it succeeds. When the time is up, the failure names the last error.
  package static func run<Value>(
    _ what: String, timeout: Duration = .seconds(300), _ body: () async throws -> Value
  ) async throws -> Value {
    var hasExplained = false
    func explain(_ error: any Error, after waited: Duration) {
      guard waited > .seconds(45), !exchange(&hasExplained, with: true) else { return }
      StandardError.print("  Still waiting: \(error.explanation). `journalctl -u tern` may say why.")
    }
    do {
      return try await retry(upTo: timeout, onFailure: explain, body)
    } catch {
      throw CommandFailure(
        "gave up waiting for \(what) after \(timeout.components.seconds) s: \(error.explanation). See "
          + "`journalctl -u tern` and `tern doctor`, and then run this command again.")
    }
  }
}
