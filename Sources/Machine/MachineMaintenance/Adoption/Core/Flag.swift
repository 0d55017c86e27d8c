/// One flag of a command line.
struct Flag: Equatable {
  /// Without dashes.
  var name: String
  /// "true" for a flag without a value.
  var value: String
  /// As they were written.
  var words: [String]

  /// No role takes an argument that is not a flag's value, so a word without a dash belongs to the flag before it.
  static func all(in words: [String]) -> [Flag] {
    var (rest, flags) = (words[...], [Flag]())
    while let word = rest.popFirst() {
      let name = String(word.drop { $0 == "-" }.prefix { $0 != "=" })
      if let sign = word.firstIndex(of: "=") {
        flags.append(Flag(name: name, value: String(word[sign...].dropFirst()), words: [word]))
      } else if let next = rest.first, !next.hasPrefix("-") || name.hasSuffix("-arg") {
        flags.append(Flag(name: name, value: rest.removeFirst(), words: [word, next]))
      } else {
        flags.append(Flag(name: name, value: "true", words: [word]))
      }
    }
    return flags
  }
}

extension [Flag] {
  /// The value that takes effect.
  subscript(name: String) -> String? { last { $0.name == name }?.value }
}
