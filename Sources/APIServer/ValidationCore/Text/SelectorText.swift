package import KubeObject

/// Labels and label selectors as text, for tables and for the scale subresource.
package enum SelectorText {
  /// "a=b,c=d" in the order of the keys, "<none>" for no labels.
  package static func labels(_ pairs: [(key: String, value: String)]) -> String {
    if pairs.isEmpty { return "<none>" }
    return pairs.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
      .map { "\($0.key)=\($0.value)" }.commaJoined()
  }

  /// A label selector's text as `kubectl -l` takes it, its requirements in the order of their keys.
  package static func selector(_ selector: JSONValue) -> String {
    var parts: [(key: String, text: String)] = []
    for (key, value) in selector.stringPairs(at: "matchLabels") { parts.append((key, "\(key)=\(value)")) }
    for expression in selector.array(at: "matchExpressions") {
      let key = expression.string(at: "key")
      let values = expression.strings(at: "values").sortedByBytes().commaJoined()
      switch expression.string(at: "operator") {
      case "In": parts.append((key, "\(key) in (\(values))"))
      case "NotIn": parts.append((key, "\(key) notin (\(values))"))
      case "Exists": parts.append((key, key))
      case "DoesNotExist": parts.append((key, "!\(key)"))
      default: return "<error>"
      }
    }
    return parts.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }.map(\.text).commaJoined()
  }
}
