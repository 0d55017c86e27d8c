internal import KubeObject
internal import Regex
internal import StringFormats

/// What a schema asks of a value besides its kind.
final class SchemaConstraints: Sendable {
  struct Bound: Sendable {
    let value: Double
    let isExclusive: Bool

    init?(_ schema: JSONValue, _ name: String, exclusive: String) {
      guard let value = schema[name]?.double else { return nil }
      self.value = value
      isExclusive = schema[exclusive]?.bool ?? false
    }
  }

  struct PatternRule: Sendable {
    let text: String
    let pattern: Result<SchemaPattern, RegexError>
  }

  let minimum: Bound?
  let maximum: Bound?
  let multipleOf: Double?
  /// Of characters.
  let lengths: (min: Int?, max: Int?)
  let counts: (min: Int?, max: Int?)
  let fieldCounts: (min: Int?, max: Int?)
  let pattern: PatternRule?
  /// Of texts; nil where there is none, or one that upstream doesn't know either.
  let format: TextFormat?
  /// Empty likewise; numbers have formats too, which only messages name.
  let formatName: String
  let allowed: [JSONValue]
  let required: [String]
  let allOf: [SchemaNode]
  let anyOf: [SchemaNode]
  let oneOf: [SchemaNode]
  let not: SchemaNode?

  private static let names = [
    "minimum", "maximum", "multipleOf", "minLength", "maxLength", "minItems", "maxItems", "minProperties",
    "maxProperties", "pattern", "format", "enum", "required", "allOf", "anyOf", "oneOf", "not",
  ]

  /// nil where a schema has no such rules.
  init?(_ schema: JSONValue, kindText: String, _ patterns: inout RegexCache) {
    guard Self.names.contains(where: { schema[$0] != nil }) else { return nil }
    minimum = Bound(schema, "minimum", exclusive: "exclusiveMinimum")
    maximum = Bound(schema, "maximum", exclusive: "exclusiveMaximum")
    multipleOf = schema["multipleOf"]?.double
    func bounds(_ what: String) -> (Int?, Int?) { (schema["min" + what]?.int, schema["max" + what]?.int) }
    lengths = bounds("Length")
    counts = bounds("Items")
    fieldCounts = bounds("Properties")
    if let text = schema["pattern"]?.string, !text.isEmpty {
      pattern = PatternRule(text: text, pattern: patterns.pattern(text))
    } else {
      pattern = nil
    }
    let name = schema["format"]?.string ?? ""
    let isKnown = CRDFormats.isKnown(name, ofType: kindText == "integer,string" ? "" : kindText)
    formatName = isKnown ? name : ""
    format = isKnown ? TextFormat(name: name) : nil
    allowed = schema["enum"]?.array ?? []
    required = (schema["required"]?.array ?? []).compactMap(\.string)
    func nodes(_ name: String, _ patterns: inout RegexCache) -> [SchemaNode] {
      (schema[name]?.array ?? []).map { SchemaNode($0, &patterns) }
    }
    allOf = nodes("allOf", &patterns)
    anyOf = nodes("anyOf", &patterns)
    oneOf = nodes("oneOf", &patterns)
    not = schema["not"].flatMap { $0.object == nil ? nil : SchemaNode($0, &patterns) }
  }

  var hasJunctors: Bool { !allOf.isEmpty || !anyOf.isEmpty || !oneOf.isEmpty || not != nil }
}
