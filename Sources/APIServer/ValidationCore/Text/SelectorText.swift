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
    (try? LabelSelector(selector))?.text ?? "<error>"
  }
}
