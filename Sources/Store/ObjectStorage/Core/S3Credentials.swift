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

  /// Takes `NAME=VALUE` lines, as for a shell or as in `~/.aws/credentials`. Returns nil for several profiles.
  package init?(file: String) {
    var values: [String: String] = [:]
    for line in file.split(whereSeparator: \.isNewline) {
      let sides = line.split(separator: "=", maxSplits: 1)
      guard sides.count == 2, !sides[0].contains("#"),
        let name = sides[0].split(whereSeparator: \.isWhitespace).last
      else { continue }
      var value = sides[1].drop(while: \.isWhitespace)
      while value.last?.isWhitespace == true { value.removeLast() }
      if value.first == value.last, value.first == "\"" || value.first == "'" {
        value = value.dropFirst().dropLast()
      }
      guard values.updateValue(String(value), forKey: name.uppercased()) == nil else { return nil }
    }
    self.init { values[$0] }
  }
}
