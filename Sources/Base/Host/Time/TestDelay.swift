#if DEBUG
  internal import Glibc
#endif

/// An artificial lag for tests, in debug builds only.
///
/// On an idle machine a follower or a watch cache lags by microseconds, so a test that forgets to wait for it
/// passes nearly always. `TERN_TEST_DELAY_MS` makes them lag by that many milliseconds, and such a test fails
/// every time.
package enum TestDelay {
  #if DEBUG
    /// The lag, or nil if there is none. An invalid value ends the process, because ignoring it would let the
    /// tests pass without the lag.
    package static let duration: Duration? = {
      guard let text = getenv("TERN_TEST_DELAY_MS").map({ String(cString: $0) }), !text.isEmpty else {
        return nil
      }
      guard let milliseconds = UInt16(text) else {
        let message = "TERN_TEST_DELAY_MS is invalid: give a number of milliseconds from 0 to 65535\n"
        _ = write(STDERR_FILENO, message, message.utf8.count)
        exit(64)
      }
      return milliseconds == 0 ? nil : .milliseconds(milliseconds)
    }()
  #else
    package static var duration: Duration? { nil }
  #endif
}
