package import Host

/// `NAME=VALUE` lines, as for a shell, or with profiles as in `~/.aws/credentials`.
///
/// No error quotes the file, because any part of it may be a secret. Each is meant to follow the file's name.
package struct CredentialsFile {
  private struct Assignment {
    var line: Int
    /// Nil before the first `[profile]`.
    var profile: String?
    var name: String
    var text: Substring
  }

  private static let required = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]
  private static let names = required + ["AWS_SESSION_TOKEN"]

  private var assignments: [Assignment] = []

  package init(_ text: String) {
    var profile: String?
    for (number, whole) in zip(
      1..., text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline))
    {
      let line = whole.drop(while: \.isWhitespace)
      if line.first == "[" {
        let words = line.dropFirst().prefix { $0 != "]" }.split(whereSeparator: \.isWhitespace)
        // ~/.aws/config has the form `[profile NAME]`.
        profile = words.dropFirst(words.count > 1 && words[0] == "profile" ? 1 : 0).joined(separator: " ")
      } else if line.first != "#", line.first != ";", let equals = line.firstIndex(of: "="),
        let name = line[..<equals].split(whereSeparator: \.isWhitespace).last?.uppercased(),
        Self.names.contains(name)
      {
        assignments.append(
          Assignment(line: number, profile: profile, name: name, text: line[equals...].dropFirst()))
      }
    }
  }

  /// Returns the name, or nil if the file has only one set of keys and does not call it so.
  package func profile(suggested name: String?) -> String? {
    let profiles = Set(assignments.map(\.profile))
    return profiles.count > 1 || profiles.contains(name) ? name : nil
  }

  /// Without a profile, it takes the only one that has keys, or else `default`. A file without profiles serves any.
  package func credentials(profile wanted: String?) throws(CommandFailure) -> S3Credentials {
    let profiles = Set(assignments.map(\.profile))
    var chosen = assignments
    if profiles.count > 1 || (wanted != nil && profiles != [nil]) {
      let name = wanted ?? "default"
      chosen.removeAll { ($0.profile ?? "default") != name }
      guard !chosen.isEmpty else {
        throw CommandFailure("has no keys in the profile '\(name)'. Choose another with --s3-profile.")
      }
    }
    var values: [String: String] = [:]
    for assignment in chosen {
      let place = "\(assignment.name) in line \(assignment.line)"
      guard let value = Self.value(in: assignment.text) else {
        throw CommandFailure(
          "has more than a value for \(place). Check its quotes, and begin a comment with ` #`.")
      }
      guard values[assignment.name, default: value] == value else {
        throw CommandFailure("has a second value for \(place). Remove one of them.")
      }
      values[assignment.name] = value
    }
    if let missing = Self.required.first(where: { values[$0, default: ""].isEmpty }) {
      throw CommandFailure("does not set \(missing). Add the line \(missing)=VALUE.")
    }
    guard let credentials = S3Credentials(variable: { values[$0] }) else {
      throw CommandFailure(
        "has a space or a character outside ASCII in its key ID or token. Copy that again.")
    }
    return credentials
  }

  /// Removes quotes, spaces and a comment. Returns nil if a quote is not closed, or if anything else follows it.
  private static func value(in text: Substring) -> String? {
    let start = text.drop(while: \.isWhitespace)
    if let quote = start.first, quote == "\"" || quote == "'" {
      guard let end = start.dropFirst().firstIndex(of: quote) else { return nil }
      let next = start[end...].dropFirst().first { !$0.isWhitespace }
      return next == nil || next == "#" || next == ";" ? String(start[..<end].dropFirst()) : nil
    }
    // Word processors replace quotes with these.
    if let first = start.first, "“”‘’„".contains(first) { return nil }
    // A password of a private server may have these marks, so a comment needs a space after it or after a value.
    if start.hasPrefix("# ") || start.hasPrefix("; ") { return "" }
    let comment = zip(start.indices, start.dropFirst()).first { start[$0].isWhitespace && "#;".contains($1) }
    var value = start[..<(comment?.0 ?? start.endIndex)]
    while value.last?.isWhitespace == true { value.removeLast() }
    return String(value)
  }
}
