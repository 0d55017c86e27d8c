internal import HTTP

/// Why a call to a webhook failed. The messages are client-go's, because programs look for them.
package struct WebhookError: Error, Sendable, CustomStringConvertible {
  package enum Cause: Sendable {
    case timeout
    /// The server closed the connection before its response was complete.
    case disconnected
    case other

    init(_ error: any Error) {
      self =
        switch error as? WebError {
        case .timeout: .timeout
        case .disconnected, .refused: .disconnected
        default: .other
        }
    }
  }

  package var message: String
  /// The HTTP status of the response, or nil if none arrived.
  package var status: Int?
  package var cause: Cause

  package init(_ message: String, status: Int? = nil, cause: Cause = .other) {
    self.message = message
    self.status = status
    self.cause = cause
  }

  package var description: String { message }
}
