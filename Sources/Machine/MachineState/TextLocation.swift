/// Finds the line of a mistake in a short file of YAML or TOML, whose parser knows only the path of the key.
package enum TextLocation {
  /// Returns `FILE:LINE`, or the file alone if the key is not there. `path` is such as `arguments.node[1]`.
  package static func of(key path: String, in text: String, file: String) -> String {
    of(path.split(separator: ".").map { String($0.prefix { $0 != "[" }) }, in: text, file: file)
  }

  /// Each word is searched from the line of the one before. The result has the line of the last that was found.
  package static func of(_ words: [String], in text: String, file: String) -> String {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { line in
      line.prefix { $0 != "#" }.split { !($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
    }
    var found: Int?
    for word in words {
      guard let index = lines[(found ?? 0)...].firstIndex(where: { $0.contains(word[...]) }) else { break }
      found = index
    }
    return found.map { "\(file):\($0 + 1)" } ?? file
  }
}
