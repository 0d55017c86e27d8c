/// Reads an object by a path of field names, as a Go struct would hold it: a field that is missing, null or of
/// another type reads as the zero value, or as nil in the `optional` accessors. Use `at(_:)` to tell null from
/// missing.
///
/// The first two names are parameters of their own because a variadic array is allocated on the heap when the call
/// crosses a module boundary, and most paths are that short.
extension JSONValue {
  /// Returns the value at the path, or `.null`.
  @_disfavoredOverload
  package func value(at first: String, _ second: String? = nil, _ rest: String...) -> JSONValue {
    lookUp(first, second, rest) ?? .null
  }

  /// Returns the value at the path, or nil if it is missing or null.
  @_disfavoredOverload
  package func optionalValue(at first: String, _ second: String? = nil, _ rest: String...) -> JSONValue? {
    lookUp(first, second, rest)
  }

  @_disfavoredOverload
  package func hasValue(at first: String, _ second: String? = nil, _ rest: String...) -> Bool {
    lookUp(first, second, rest) != nil
  }

  @_disfavoredOverload
  package func string(at first: String, _ second: String? = nil, _ rest: String...) -> String {
    lookUp(first, second, rest)?.string ?? ""
  }

  package func optionalString(at first: String, _ second: String? = nil, _ rest: String...) -> String? {
    lookUp(first, second, rest)?.string
  }

  @_disfavoredOverload
  package func bool(at first: String, _ second: String? = nil, _ rest: String...) -> Bool {
    lookUp(first, second, rest)?.bool ?? false
  }

  package func optionalBool(at first: String, _ second: String? = nil, _ rest: String...) -> Bool? {
    lookUp(first, second, rest)?.bool
  }

  package func int64(at first: String, _ second: String? = nil, _ rest: String...) -> Int64 {
    lookUp(first, second, rest)?.int64 ?? 0
  }

  package func optionalInt64(at first: String, _ second: String? = nil, _ rest: String...) -> Int64? {
    lookUp(first, second, rest)?.int64
  }

  @_disfavoredOverload
  package func array(at first: String, _ second: String? = nil, _ rest: String...) -> [JSONValue] {
    lookUp(first, second, rest)?.array ?? []
  }

  package func object(at first: String, _ second: String? = nil, _ rest: String...) -> JSONObject {
    lookUp(first, second, rest)?.object ?? JSONObject()
  }

  /// Returns the strings of the array at the path, skipping elements of other types.
  package func strings(at first: String, _ second: String? = nil, _ rest: String...) -> [String] {
    lookUp(first, second, rest)?.stringElements ?? []
  }

  /// Returns the map of strings at the path, in the object's order.
  package func stringPairs(at first: String, _ second: String? = nil, _ rest: String...) -> [(
    key: String, value: String
  )] {
    lookUp(first, second, rest)?.stringFields ?? []
  }

  /// Whether the field is missing, null, or an empty string, array or object: Go's `len(x) == 0`.
  package func isEmpty(at first: String, _ second: String? = nil, _ rest: String...) -> Bool {
    switch lookUp(first, second, rest) {
    case nil: true
    case .string(let text): text.isEmpty
    case .array(let elements): elements.isEmpty
    case .object(let fields): fields.isEmpty
    default: false
    }
  }

  // Validation asks for hundreds of single fields of a pod, most of which are missing. These overloads spare it the
  // arguments and the loop of a path.

  package func value(at name: String) -> JSONValue { self[name] ?? .null }
  package func hasValue(at name: String) -> Bool { position(of: name) { $0?.isNull == false } != nil }
  package func string(at name: String) -> String { self[name]?.string ?? "" }
  package func bool(at name: String) -> Bool { self[name]?.bool ?? false }
  package func array(at name: String) -> [JSONValue] { self[name]?.array ?? [] }

  package func optionalValue(at name: String) -> JSONValue? {
    let value = self[name]
    if case .null = value { return nil }
    return value
  }

  /// Returns the value at a path that is computed at run time, or nil if it is missing or null.
  package func optionalValue(atPath path: [String]) -> JSONValue? {
    let value = path.reduce(Optional(self)) { $0?[$1] }
    if case .null = value { return nil }
    return value
  }

  @inline(__always)
  private func lookUp(_ first: String, _ second: String?, _ rest: [String]) -> JSONValue? {
    var value = self[first]
    if let second { value = value?[second] }
    for name in rest { value = value?[name] }
    if case .null = value { return nil }
    return value
  }

  /// The elements of this array that are strings.
  package var stringElements: [String] { (array ?? []).compactMap(\.string) }

  /// The fields of this object in order. A value that is not a string reads as the empty string.
  package var stringFields: [(key: String, value: String)] {
    object?.map { (key: $0.key, value: $0.value.string ?? "") } ?? []
  }

  /// Returns the first condition of this type in the array at the path.
  package func condition(_ type: String, in path: String...) -> JSONValue? {
    optionalValue(atPath: path)?.array?.first { $0["type"]?.string == type }
  }

  /// Whether this object's status has the condition, and it is true.
  package func holds(_ type: String) -> Bool {
    array(at: "status", "conditions").contains {
      $0.string(at: "type") == type && $0.string(at: "status") == "True"
    }
  }

  /// Whether two values are equal if missing, null, the empty array and the empty object count as the same.
  package static func areEquivalent(_ one: JSONValue?, _ other: JSONValue?) -> Bool {
    one?.unlessEmpty == other?.unlessEmpty
  }

  private var unlessEmpty: JSONValue? {
    switch self {
    case .null: nil
    case .array(let elements): elements.isEmpty ? nil : self
    case .object(let fields): fields.isEmpty ? nil : self
    default: self
    }
  }
}
