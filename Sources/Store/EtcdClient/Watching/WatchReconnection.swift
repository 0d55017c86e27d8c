package import HTTP2
package import NIOCore
internal import Timing

/// Decides whether, when and where a watch opens its next stream.
package struct WatchReconnection: Sendable {
  /// The first new stream opens at once, and this applies to the following ones.
  private static let backoff = Backoff(initial: .milliseconds(20), maximum: .seconds(1))

  /// The endpoint of the latest stream.
  package var endpoint: Int?
  /// The endpoint whose stream has just failed.
  package private(set) var avoidedEndpoint: Int?
  /// The number of streams that have ended since the last success.
  package private(set) var failures = 0

  package init() {}

  /// Returns whether every other stream would fail in the same way.
  package static func isFinal(_ code: GRPCStatus.Code) -> Bool {
    switch code {
    case .unimplemented, .unauthenticated, .permissionDenied, .invalidArgument: true
    default: false
    }
  }

  package mutating func recordSuccess() {
    failures = 0
    avoidedEndpoint = nil
  }

  /// Records the end of a stream, and returns the delay before the next one.
  package mutating func recordFailure() -> TimeAmount {
    avoidedEndpoint = endpoint
    failures += 1
    return TimeAmount(Self.backoff.delay(afterFailures: failures - 1))
  }
}
