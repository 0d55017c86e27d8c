/// Why a call to a webhook failed. The messages are client-go's, because programs look for them.
package struct WebhookError: Error, Sendable, CustomStringConvertible {
  package var message: String
  /// The HTTP status of the response, or nil if none arrived.
  package var status: Int?

  package init(_ message: String, status: Int? = nil) {
    self.message = message
    self.status = status
  }

  package var description: String { message }
}
