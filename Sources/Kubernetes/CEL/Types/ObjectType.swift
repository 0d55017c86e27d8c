/// A type with named fields. Two object types are the same if their names are.
package final class ObjectType: Sendable, Equatable {
  package struct Field: Sendable {
    /// The name in expressions. Kubernetes escapes it: `x-y` is `x__dash__y`.
    package let name: String
    /// The key in JSON. Several fields may share one, as `namespace` and `__namespace__` do.
    package let key: String
    package let type: DeclaredType

    package init(_ name: String, key: String? = nil, _ type: DeclaredType) {
      self.name = name
      self.key = key ?? name
      self.type = type
    }
  }

  package let name: String
  private let fieldsByName: [String: Field]
  private let fieldsByKey: [String: Field]
  private let otherField: (@Sendable (String) -> Field?)?

  /// `otherField` is asked for the names that `fields` lacks. It serves open, recursive and very large types.
  package init(_ name: String, fields: [Field] = [], otherField: (@Sendable (String) -> Field?)? = nil) {
    self.name = name
    self.otherField = otherField
    fieldsByName = Dictionary(fields.lazy.map { ($0.name, $0) }) { first, _ in first }
    fieldsByKey = Dictionary(fields.lazy.map { ($0.key, $0) }) { first, _ in first }
  }

  package func field(_ name: String) -> Field? { fieldsByName[name] ?? otherField?(name) }

  func field(key: String) -> Field? { fieldsByKey[key] ?? otherField?(key) }

  package static func == (one: ObjectType, other: ObjectType) -> Bool { one.name == other.name }
}
