/// The parts of a resolv.conf that pods inherit.
package struct ResolverConfiguration: Equatable, Sendable {
  var servers: [String] = []
  var searches: [String] = []
  /// At most one for each name.
  private(set) var options: [String] = []

  init() {}

  package init(parsing text: String) {
    for line in text.split(whereSeparator: \.isNewline) {
      let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
      let values = words.dropFirst().prefix { !$0.hasPrefix("#") && !$0.hasPrefix(";") }
      switch words.first {
      case "nameserver": servers += values.prefix(1)
      case "search":
        searches = values.filter { $0 != "." }.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
      case "options": set(options: values)
      default: break
      }
    }
  }

  /// Each option is `NAME` or `NAME:VALUE`, and replaces an earlier one with its name.
  mutating func set(options more: some Sequence<String>) {
    var names: Set<Substring> = []
    options = (options + more).reversed().filter { names.insert($0.prefix { $0 != ":" }).inserted }.reversed()
  }
}
