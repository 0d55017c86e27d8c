/// A unit's `EnvironmentFile`, by the rules of systemd.exec(5).
struct EnvironmentFile: Equatable {
  private(set) var variables: [String: String] = [:]

  /// Returns nil for an unclosed quote. In quotes, a backslash that does not end a line is kept.
  init?(_ text: String) {
    var rest = Substring(text)
    while true {
      rest = rest.drop(while: \.isWhitespace)
      guard let first = rest.first else { return }
      let line = rest.prefix { !$0.isNewline }
      guard first != "#", first != ";", let sign = line.firstIndex(of: "=") else {
        rest = rest[line.endIndex...]
        continue
      }
      let name = line[..<sign].filter { !$0.isWhitespace }
      rest = rest[sign...].dropFirst().drop { $0 == " " || $0 == "\t" }
      guard let value = Self.takeValue(from: &rest) else { return nil }
      variables[String(name)] = value
    }
  }

  private static func takeValue(from rest: inout Substring) -> String? {
    var quote = rest.first == "\"" || rest.first == "'" ? rest.removeFirst() : nil
    var value = ""
    while let next = rest.popFirst(), quote != nil || !next.isNewline {
      if next == "\\", let escaped = rest.popFirst() {
        if !escaped.isNewline { value += [next, escaped] }
      } else if next == quote {
        quote = nil
      } else {
        value.append(next)
      }
    }
    return quote == nil ? value : nil
  }
}
