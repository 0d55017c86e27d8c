/// The property names are a stored format.
package struct S3Credentials: Codable, Equatable, Sendable, CustomStringConvertible {
  var accessKey: String
  var secretKey: String
  var sessionToken: String?

  package var description: String { "(redacted)" }

  /// Takes the variables that AWS's tools read. Returns nil if one is missing, or unfit for a header.
  package init?(variable: (String) -> String?) {
    accessKey = variable("AWS_ACCESS_KEY_ID") ?? ""
    secretKey = variable("AWS_SECRET_ACCESS_KEY") ?? ""
    sessionToken = variable("AWS_SESSION_TOKEN").flatMap { $0.isEmpty ? nil : $0 }
    guard !accessKey.isEmpty, !secretKey.isEmpty,
      (accessKey + (sessionToken ?? "")).utf8.allSatisfy({ (0x21...0x7E).contains($0) })
    else { return nil }
  }

  /// Returns nil if the text is no valid `CredentialsFile`, which can tell why.
  package init?(file: String, profile: String? = nil) {
    guard let credentials = try? CredentialsFile(file).credentials(profile: profile) else { return nil }
    self = credentials
  }
}
