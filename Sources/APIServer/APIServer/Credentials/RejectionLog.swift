internal import KubeObject
internal import Logging
internal import Synchronization

/// Logs why requests fail authentication. Anybody can cause that, so it writes at most one line a second.
final class RejectionLog: Sendable {
  private let logger: Logger
  private let state = Mutex((second: Int64.min, suppressed: 0))

  init(logger: Logger) { self.logger = logger }

  func record(_ reason: String) {
    let now = SystemClock.now().seconds
    let suppressed: Int? = state.withLock { state in
      guard state.second != now else {
        state.suppressed += 1
        return nil
      }
      defer { state = (now, 0) }
      return state.suppressed
    }
    guard let suppressed else { return }
    let text = String(decoding: reason.utf8.prefix(1024), as: UTF8.self)
    logger.warning(
      "unable to authenticate a request", metadata: ["error": "\(text)", "suppressed": "\(suppressed)"])
  }
}
