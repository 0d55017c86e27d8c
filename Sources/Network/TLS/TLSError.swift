/// A TLS context could not be set up, a handshake failed, or the peer could not be verified.
package struct TLSError: Error, Hashable, Sendable, CustomStringConvertible {
  package let reason: String

  package init(_ reason: String) { self.reason = reason }

  package var description: String { "tls: \(reason)" }
}
