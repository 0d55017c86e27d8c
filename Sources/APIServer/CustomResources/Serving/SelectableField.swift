package import KubeObject

/// A field that `--field-selector` may ask for (KEP-4358).
package struct SelectableField: Sendable {
  /// As selectors name it: `spec.color`.
  package let path: String
  private let query: JSONPath?

  /// - path: as definitions have it, `.spec.color`.
  init(_ path: String) {
    self.path = path.hasPrefix(".") ? String(path.dropFirst()) : path
    query = JSONPath(path)
  }

  /// Empty where the object doesn't have it.
  package func value(in object: JSONValue) -> String {
    guard let value = query?.values(in: object).first, !value.isNull else { return "" }
    return CustomColumn.text(of: value)
  }
}
