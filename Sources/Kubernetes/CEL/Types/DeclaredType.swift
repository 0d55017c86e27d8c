/// A type with what a schema knows beyond it: the bounds that a cost estimate needs, and how to read JSON as it.
package final class DeclaredType: Sendable {
  /// The `x-kubernetes-list-type`, which decides what `==` and `+` do.
  package enum ListKind: Sendable {
    case atomic, set
    /// The keys are the JSON keys of the elements' fields.
    case map(keys: [String])
  }

  package typealias TextParser = @Sendable (String) throws(EvaluationError) -> CELValue

  package let type: CELType
  /// The most elements, entries, characters or bytes that a value may have.
  package let maxElements: Int64
  /// The size of the shortest JSON text of a value.
  package let minSerializedSize: Int64
  /// The type of a map's keys.
  package let key: DeclaredType?
  /// The type of a list's elements or a map's values.
  package let element: DeclaredType?
  package let listKind: ListKind
  package let object: ObjectType?
  /// Reads a string of a `format`. Without it, timestamps are RFC 3339, durations Go's, and bytes base64.
  let parse: TextParser?

  package init(
    _ type: CELType, maxElements: Int64 = 0, minSerializedSize: Int64 = 0, key: DeclaredType? = nil,
    element: DeclaredType? = nil, listKind: ListKind = .atomic, parse: TextParser? = nil
  ) {
    self.type = type
    self.maxElements = maxElements
    self.minSerializedSize = minSerializedSize
    self.key = key
    self.element = element
    self.listKind = listKind
    self.parse = parse
    object = if case .object(let object) = type { object } else { nil }
  }

  package static let dyn = DeclaredType(.dyn, minSerializedSize: 1)
  package static let bool = DeclaredType(.bool, minSerializedSize: 4)
  package static let int = DeclaredType(.int, minSerializedSize: 1)
  package static let double = DeclaredType(.double, minSerializedSize: 1)
  package static let string = DeclaredType(.string, minSerializedSize: 2)

  package static func list(_ element: DeclaredType, maxElements: Int64 = 0, kind: ListKind = .atomic)
    -> DeclaredType
  {
    DeclaredType(
      .list(element.type), maxElements: maxElements, minSerializedSize: 2, element: element, listKind: kind)
  }

  package static func map(_ key: DeclaredType, _ value: DeclaredType, maxElements: Int64 = 0) -> DeclaredType
  {
    DeclaredType(
      .map(key.type, value.type), maxElements: maxElements, minSerializedSize: 2, key: key, element: value)
  }

  package static func object(_ name: String, _ fields: [ObjectType.Field], minSerializedSize: Int64 = 2)
    -> DeclaredType
  {
    DeclaredType(.object(ObjectType(name, fields: fields)), minSerializedSize: minSerializedSize)
  }
}
