internal import KubeObject
internal import Regex

/// A schema in the form in which objects are walked by it: what a part of an object may be, what it holds,
/// and which of the walks have anything to do below it.
final class SchemaNode: Sendable {
  /// What JSON has.
  struct Kinds: OptionSet, Sendable {
    let rawValue: UInt8
    static let object = Kinds(rawValue: 1)
    static let array = Kinds(rawValue: 2)
    static let string = Kinds(rawValue: 4)
    static let integer = Kinds(rawValue: 8)
    static let number = Kinds(rawValue: 16)
    static let boolean = Kinds(rawValue: 32)

    fileprivate static let named: [String: Kinds] = [
      "object": .object, "array": .array, "string": .string, "integer": .integer, "number": .number,
      "boolean": .boolean,
    ]
  }

  /// What a list's elements are to one another.
  enum ListForm: Sendable {
    case atomic, set
    case map(keys: [String])
  }

  /// None where anything may be.
  let kinds: Kinds
  /// As messages name them.
  let kindText: String
  let properties: [ExactText: SchemaNode]
  /// Of members that have no schema of their own.
  let additional: SchemaNode?
  let items: SchemaNode?
  let keepsUnknown: Bool
  /// Whether it is a whole object, with `apiVersion`, `kind` and `metadata`.
  let isEmbedded: Bool
  let isNullable: Bool
  let defaultValue: JSONValue?
  /// nil where the schema doesn't say.
  let list: ListForm?
  let isAtomicMap: Bool
  /// nil where it has none but its kind.
  let rules: SchemaConstraints?
  /// Whether there are defaults in it; those that it has itself count for what holds it.
  let hasDefaults: Bool
  /// The members that have some to do with defaults, in the order of their names, so that all replicas write
  /// alike.
  let defaulted: [(name: String, node: SchemaNode)]
  let hasEmbedded: Bool
  let hasKeyedLists: Bool
  /// Whether it has patterns, rules or alternatives at any depth, which can take long even for a small value.
  let isCostly: Bool

  init(_ schema: JSONValue, _ patterns: inout RegexCache) {
    var properties: [ExactText: SchemaNode] = [:]
    for (name, field) in schema["properties"]?.object ?? JSONObject() {
      properties[ExactText(name)] = SchemaNode(field, &patterns)
    }
    self.properties = properties
    switch schema["additionalProperties"] {
    case .object?: additional = schema["additionalProperties"].map { SchemaNode($0, &patterns) }
    case .bool(true)?: additional = SchemaNode([:], &patterns)
    default: additional = nil
    }
    items = schema["items"].flatMap { $0.object == nil ? nil : SchemaNode($0, &patterns) }
    func says(_ flag: String) -> Bool { schema[flag]?.bool ?? false }
    if says("x-kubernetes-int-or-string") {
      kinds = [.integer, .string]
      kindText = "integer,string"
    } else {
      kindText = schema["type"]?.string ?? ""
      kinds = Kinds.named[kindText] ?? []
    }
    keepsUnknown = says("x-kubernetes-preserve-unknown-fields")
    isEmbedded = says("x-kubernetes-embedded-resource")
    isNullable = says("nullable")
    defaultValue = schema["default"].flatMap { $0.isNull ? nil : $0 }
    isAtomicMap = schema["x-kubernetes-map-type"]?.string == "atomic"
    switch schema["x-kubernetes-list-type"]?.string {
    case "atomic": list = .atomic
    case "set": list = .set
    case "map": list = .map(keys: (schema["x-kubernetes-list-map-keys"]?.array ?? []).compactMap(\.string))
    default: list = nil
    }
    rules = SchemaConstraints(schema, kindText: kindText, &patterns)
    defaulted = properties.filter { $0.value.hasDefaults || $0.value.defaultValue != nil }
      .sorted { $0.key < $1.key }.map { ($0.key.text, $0.value) }
    let inner = Array(properties.values) + [additional, items].compactMap { $0 }
    hasDefaults = inner.contains { $0.hasDefaults || $0.defaultValue != nil }
    hasEmbedded = isEmbedded || inner.contains(where: \.hasEmbedded)
    isCostly =
      rules?.pattern != nil || rules?.hasJunctors == true || schema["x-kubernetes-validations"] != nil
      || inner.contains(where: \.isCostly)
    let isKeyed =
      switch list {
      case .set, .map: true
      default: false
      }
    hasKeyedLists = isKeyed || inner.contains(where: \.hasKeyedLists)
  }

  /// Of a field; nil for one that isn't known.
  @inline(__always)
  func field(_ name: String) -> SchemaNode? { properties[ExactText(name)] ?? additional }

  static let embeddedFields = ["apiVersion", "kind", "metadata"]
}

/// Patterns that are read once, however often a definition has them.
struct RegexCache {
  private var known: [String: Result<SchemaPattern, RegexError>] = [:]

  mutating func pattern(_ text: String) -> Result<SchemaPattern, RegexError> {
    if let there = known[text] { return there }
    let result: Result<SchemaPattern, RegexError>
    do throws(RegexError) {
      result = .success(try SchemaPattern(text))
    } catch {
      result = .failure(error)
    }
    known[text] = result
    return result
  }
}
