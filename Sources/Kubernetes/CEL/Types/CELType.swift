/// A type as the checker sees it.
package indirect enum CELType: Sendable, Equatable {
  case dyn, null, bool, int, uint, double, string, bytes, timestamp, duration
  case list(CELType)
  case map(CELType, CELType)
  /// The type of a type. `int` has the type `type(int)`, and `type` has `type(nil)`.
  case type(CELType?)
  /// A type that a library defines, with its name and its type arguments.
  case opaque(String, [CELType] = [])
  /// A type parameter in the signature of an overload.
  case parameter(String)
  case object(ObjectType)
  /// The type of an expression that has an error. It fits everywhere, so that the error is reported once.
  case error

  static let optionalName = "optional_type"

  /// The types that every expression can name.
  static let predeclared: [String: CELType] = {
    let types: [CELType] = [
      .null, .bool, .int, .uint, .double, .string, .bytes, .timestamp, .duration, .list(.dyn),
      .map(.dyn, .dyn),
      .type(nil), .optional(.dyn),
    ]
    return Dictionary(uniqueKeysWithValues: types.map { ($0.name, $0) })
  }()

  package static func optional(_ wrapped: CELType) -> CELType { .opaque(optionalName, [wrapped]) }

  /// The type in an optional, or nil if this is not an optional.
  package var wrapped: CELType? {
    if case .opaque(Self.optionalName, let arguments) = self { arguments.first } else { nil }
  }

  /// The name without type arguments, which is what `type(x)` returns.
  package var name: String {
    switch self {
    case .dyn: "dyn"
    case .null: "null_type"
    case .bool: "bool"
    case .int: "int"
    case .uint: "uint"
    case .double: "double"
    case .string: "string"
    case .bytes: "bytes"
    case .timestamp: "google.protobuf.Timestamp"
    case .duration: "google.protobuf.Duration"
    case .list: "list"
    case .map: "map"
    case .type: "type"
    case .opaque(let name, _), .parameter(let name): name
    case .object(let object): object.name
    case .error: "error"
    }
  }

  package var arguments: [CELType] {
    switch self {
    case .list(let element): [element]
    case .map(let key, let value): [key, value]
    case .type(let type?): [type]
    case .opaque(_, let arguments): arguments
    default: []
    }
  }
}

extension CELType: CustomStringConvertible {
  /// The type as cel-go's `Type.String()` prints it, such as `map(string, int)`.
  package var description: String {
    text { if case .parameter(let name) = $0 { "<\(name)>" } else { $0.name } }
  }

  /// The type as the checker's errors print it.
  var checkerText: String {
    text {
      switch $0 {
      case .null: "null"
      case .timestamp: "timestamp"
      case .duration: "duration"
      case .error: "!error!"
      default: $0.name
      }
    }
  }

  private func text(naming: (CELType) -> String) -> String {
    if arguments.isEmpty { return naming(self) }
    return name + "(" + arguments.map { $0.text(naming: naming) }.joined(separator: ", ") + ")"
  }
}
