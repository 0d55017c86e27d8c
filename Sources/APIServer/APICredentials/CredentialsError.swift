internal import Certificates
internal import KubeObject
package import PKI

/// A key, certificate or token file cannot be used. The description names the file and the cause.
package struct CredentialsError: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }

  /// Runs a parser, and adds the name of the file to its error.
  package static func parsing<Value>(_ file: String, _ parse: () throws -> Value) throws(CredentialsError)
    -> Value
  {
    do {
      return try parse()
    } catch {
      throw CredentialsError("\(file): \(error)")
    }
  }
}

extension Certificate {
  /// For example `ca.crt expired at 2026-01-31T12:00:00Z`, or nil if the certificate is valid and not due.
  package func validityProblem(in file: String, now: Int64) -> String? {
    if now >= notAfter { return "\(file) expired at \(Timestamp(seconds: notAfter).text)" }
    if now < notBefore { return "\(file) is not valid before \(Timestamp(seconds: notBefore).text)" }
    if now + Self.renewalPeriod >= notAfter {
      return "\(file) expires at \(Timestamp(seconds: notAfter).text)"
    }
    return nil
  }
}
