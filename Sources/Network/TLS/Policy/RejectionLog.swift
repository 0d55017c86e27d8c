internal import Host
package import Logging
internal import Synchronization

/// Logs why connections or requests are rejected. Anybody can cause that, so the rate of lines is bounded, and
/// each line says how many were left out before it.
package final class RejectionLog: Sendable {
  private struct State {
    var second: UInt64 = 0
    var linesThisSecond = 0
    var suppressed = 0
    /// The second in which each recent line was written.
    var recent: [[String]: UInt64] = [:]
  }

  private let message: Logger.Message
  private let logger: Logger
  private let linesPerSecond: Int
  private let repeatSeconds: UInt64
  private let state = Mutex(State())

  /// The same reason for the same remote is logged once in `repeatSeconds`.
  package init(_ message: Logger.Message, logger: Logger, linesPerSecond: Int = 1, repeatSeconds: UInt64 = 0)
  {
    self.message = message
    self.logger = logger
    self.linesPerSecond = linesPerSecond
    self.repeatSeconds = repeatSeconds
  }

  /// The log of failed handshakes, which a peer with a bad certificate repeats five times a second.
  package static func handshakes(_ message: Logger.Message, logger: Logger) -> RejectionLog {
    RejectionLog(message, logger: logger, linesPerSecond: 10, repeatSeconds: 30)
  }

  package func record(_ reason: String) { record(reason, remote: nil) }

  package func record(_ reason: String, remote: String?) {
    let text = String(decoding: reason.utf8.prefix(1024), as: UTF8.self)
    let key = [text, remote ?? ""]
    let suppressed: Int? = state.withLock { state in
      let now = Clocks.monotonicNanoseconds() / 1_000_000_000
      if state.second != now {
        (state.second, state.linesThisSecond) = (now, 0)
        state.recent = state.recent.filter { $0.value + repeatSeconds > now }
      }
      guard state.linesThisSecond < linesPerSecond, state.recent[key] == nil else {
        state.suppressed += 1
        return nil
      }
      state.linesThisSecond += 1
      state.recent[key] = now
      defer { state.suppressed = 0 }
      return state.suppressed
    }
    guard let suppressed else { return }
    var metadata: Logger.Metadata = ["error": "\(text)", "suppressed": "\(suppressed)"]
    metadata["remote"] = remote.map { .string($0) }
    logger.warning(message, metadata: metadata)
  }
}
