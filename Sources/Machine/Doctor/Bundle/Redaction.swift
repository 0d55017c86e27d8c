/// Removes from free text, such as a log, whatever could be a credential or the content of a Secret.
///
/// It prefers to remove too much. Messages quote their input, so all quoted text goes.
struct Redaction {
  static let mark = "[removed]"
  private static let maxLineLength = 2000
  /// The rest of a line goes after any of these.
  private static let markers = [
    "token", "secret", "passw", "passphrase", "credential", "authorization", "bearer", "cookie", "key=",
    "key:", "-----begin",
  ]

  /// The longest come first, since one may contain another.
  private let values: [String]

  /// `values` go wherever they stand, unless they are so short that they would match by chance.
  init(values: [String] = []) {
    self.values = Set(values).filter { $0.count >= 6 }.sorted { ($0.count, $0) > ($1.count, $1) }
  }

  func text(_ text: String) -> String {
    text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(line).joined(
      separator: "\n")
  }

  /// Splits a word of a command line into what may be shown, and the value that may not.
  static func argument(_ word: String) -> (shown: String, hidden: String?) {
    // A flag may pass another on, as in `--kubelet-arg=--max-pods=200`.
    let parts = word.split(separator: "=", omittingEmptySubsequences: false)
    let names = parts.prefix {
      $0.hasPrefix("--") && $0.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "-" }
    }
    let value = parts.dropFirst(names.count).joined(separator: "=")
    let isAmount = value.count <= 5 && value.allSatisfy { $0.isNumber || ".smhKMGiB".contains($0) }
    if isAmount || value == "true" || value == "false" { return (word, nil) }
    return (names.map { $0 + "=" }.joined() + mark, value)
  }

  private func line(_ line: Substring) -> String {
    let known = values.reduce(String(line)) { $0.replacing($1, with: Self.mark) }
    // The last line of a key may be too short to be recognized as random.
    if !known.isEmpty, known.allSatisfy(Self.isBase64) { return Self.mark }
    let unquoted = Self.withoutQuotations(known)
    var words = unquoted.prefix(Self.maxLineLength).split(separator: " ", omittingEmptySubsequences: false)
    if unquoted.count > Self.maxLineLength { words[words.count - 1] = Self.mark[...] }
    let lowercased = unquoted.lowercased()
    let markers = Self.markers.filter { lowercased.contains($0) }
    var result: [String] = []
    var followsFlag = false
    for word in words {
      let shown = followsFlag ? Self.argument(String(word)).shown : Self.word(word)
      let name = word.prefix { $0.isUppercase || $0.isNumber || $0 == "_" }
      let isVariable = !name.isEmpty && word.dropFirst(name.count).hasPrefix("=")
      if isVariable || markers.contains(where: { word.lowercased().contains($0) }) {
        result += [String(shown.prefix { $0 != "=" && $0 != ":" }), Self.mark]
        break
      }
      result.append(shown)
      if !word.isEmpty { followsFlag = word.hasPrefix("--") && !word.contains("=") }
    }
    return result.joined(separator: " ")
  }

  /// Removes all from the first quote or brace to the last, which needs no knowledge of how they nest.
  private static func withoutQuotations(_ line: String) -> String {
    func opens(_ index: String.Index) -> Bool {
      line[index] == "'" ? line[..<index].last?.isLetter != true : line[index] == "\"" || line[index] == "{"
    }
    guard let start = line.indices.first(where: opens) else { return line }
    let rest = line[start...].dropFirst()
    let tail =
      rest.lastIndex(of: line[start] == "{" ? "}" : line[start]).map { rest[$0...].dropFirst() } ?? ""
    let isClosed = !tail.indices.contains(where: opens) && line.count { $0 == "\"" } % 2 == 0
    return String(line[..<start]) + mark + (isClosed ? String(tail) : "")
  }

  private static func word(_ word: Substring) -> String {
    if let flag = word.firstRange(of: "--"), word[flag.upperBound...].contains("=") {
      return withoutRandomText(
        withoutURL(word[..<flag.lowerBound]) + argument(String(word[flag.lowerBound...])).shown)
    }
    return withoutRandomText(withoutURL(word))
  }

  /// Of a URL only the scheme and the host stay: a webhook's path may be its password.
  private static func withoutURL(_ word: Substring) -> String {
    guard let scheme = word.firstRange(of: "://") else {
      if let at = word.lastIndex(of: "@"), word[..<at].contains(":") { return mark }
      return word.firstIndex(of: "?").map { String(word[...$0]) + mark } ?? String(word)
    }
    let start = withoutURL(word[..<scheme.lowerBound]) + "://"
    let authority = word[scheme.upperBound...].prefix { !"/?#".contains($0) }
    let path = word[authority.endIndex...]
    guard !path.contains("@") else { return start + mark }
    let host = authority.lastIndex(of: "@").map { mark + String(authority[$0...]) } ?? String(authority)
    return start + host + (path.isEmpty ? "" : "/" + mark)
  }

  private static func withoutRandomText(_ word: String) -> String {
    guard word.utf8.count >= 16 else { return word }
    let hasLongRun = word.split { !$0.isLetter && !$0.isNumber }.contains { run in
      let isMemberID = run.count == 16 && run.allSatisfy(\.isHexDigit) && !word.contains(".")
      let isCamelCase = run.allSatisfy(\.isLetter) && run.contains(where: \.isUppercase)
      return run.count >= 16 && !isMemberID && !isCamelCase
    }
    let hasBase64 = word.split { !isBase64($0) }.contains {
      $0.count >= 16 && $0.count(where: \.isUppercase) * 5 > $0.count
    }
    guard hasLongRun || hasBase64 else { return word }
    let name = word.prefix(15).prefix(while: \.isLowercase)
    return word.dropFirst(name.count).hasPrefix("=") ? "\(name)=\(mark)" : mark
  }

  private static func isBase64(_ character: Character) -> Bool {
    character.isLetter || character.isNumber || "+/=_-".contains(character)
  }
}
