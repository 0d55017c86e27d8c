/// A TLS context could not be set up, a handshake failed, or the peer could not be verified.
package struct TLSError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What a TLS server says to a plain client, in Go's words.
  static let responseToPlainText =
    "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"

  package static func isResponseToPlainText(_ bytes: some Sequence<UInt8>) -> Bool {
    bytes.starts(with: responseToPlainText.utf8)
  }

  package let reason: String
  /// Whether another attempt will fail too, until a file or a setting changes.
  package let isLasting: Bool

  package init(_ reason: String, isLasting: Bool = true) {
    self.reason = reason
    self.isLasting = isLasting
  }

  package var description: String { "tls: \(reason)" }
}
