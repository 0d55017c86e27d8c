internal import Host
internal import KubeObject
internal import Timing

struct TimeoutError: Error, CustomStringConvertible {
  var timeout: Duration

  var description: String { "timed out after \(timeout.secondsRoundedUp)s" }
}

/// Cancels `body` when the time is over, and then throws `TimeoutError`. Nil means no limit.
func withTimeout<Value: Sendable>(
  _ timeout: Duration?, _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  guard let timeout else { return try await body() }
  return try await withTimeout(timeout, throwing: TimeoutError(timeout: timeout), body)
}

/// Runs `body`, then waits for the interval, until the task is cancelled.
func repeating(
  every interval: Duration, isolation: isolated (any Actor)? = #isolation, _ body: () async -> Void
) async {
  repeat { await body() } while (try? await Task.sleep(for: interval)) != nil
}

extension Duration {
  /// A pod may name any number of seconds, but a clock's arithmetic would overflow.
  static func seconds(bounded duration: Duration) -> Duration {
    Swift.min(Swift.max(duration, .zero), .seconds(Int32.max))
  }

  var secondsRoundedUp: Int64 {
    let (seconds, attoseconds) = Self.seconds(bounded: self).components
    return seconds + (attoseconds > 0 ? 1 : 0)
  }
}

extension Timestamp {
  static var current: Timestamp { Timestamp(unixNanoseconds: Int64(clamping: Clocks.realtimeNanoseconds())) }

  init(unixNanoseconds: Int64) {
    let (seconds, rest) = max(unixNanoseconds, 0).quotientAndRemainder(dividingBy: 1_000_000_000)
    self.init(seconds: seconds, nanoseconds: Int(rest))
  }
}
