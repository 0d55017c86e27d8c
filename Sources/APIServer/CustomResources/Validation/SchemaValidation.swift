internal import KubeObject

/// Checks custom objects by their schemas, in the order and the words of upstream's validator.
///
/// On updates, what is wrong with a part that is as it was is let pass (KEP-4008). Almost all objects are
/// valid, so the former one is looked at only when the new one isn't.
struct SchemaValidation {
  /// - base: where the value is in its object; empty for the object itself.
  static func errors(
    in value: JSONValue, old: JSONValue? = nil, by node: SchemaNode, at base: String = ""
  ) -> [FieldError] {
    var walk = SchemaValidation(base: base)
    walk.check(value, .unknown, node)
    guard !walk.outcome.errors.isEmpty else { return [] }
    if let old {
      if value == old { return [] }
      walk = SchemaValidation(base: base)
      walk.check(value, .value(old), node)
    }
    var seen: Set<ExactText> = []
    return walk.outcome.errors.filter { seen.insert(ExactText($0.message)).inserted }
  }

  /// What a part was before the update.
  enum Former {
    /// Nothing tells, as of a creation, or of an element of a list without keys.
    case unknown
    case absent
    case value(JSONValue)
  }

  struct Outcome {
    var errors: [FieldError] = []
    /// How many checks a value stood: of several schemas it fails, the one that it is most like tells why.
    var matches = 0
    /// Whether an error is in something that an update changed, and so all that holds it.
    var isChanged = false

    mutating func merge(_ other: Outcome) {
      errors += other.errors
      matches += other.matches
      isChanged = isChanged || other.isChanged
    }
  }

  /// More than anyone reads, and few enough for an answer.
  private static let maxErrors = 1000

  private let base: String
  private var path = PartPath()
  var outcome = Outcome()

  private init(base: String) { self.base = base }

  /// As messages have it: from the value that is checked on.
  var place: String { path.text }

  private var field: FieldPath {
    if base.isEmpty { return path.field }
    let place = place
    return place.isEmpty ? FieldPath(base) : FieldPath(base).child(place)
  }

  mutating func add(_ make: (FieldPath) -> FieldError) {
    if outcome.errors.count < Self.maxErrors { outcome.errors.append(make(field)) }
  }

  mutating func invalid(_ value: JSONValue, _ problem: String) {
    let message = "\(place) in body \(problem)"
    add { .invalid($0, value, message) }
  }

  /// Of what is wrong with several schemas together, upstream doesn't name the field.
  mutating func junctorFailed(_ problem: String) {
    let message = "\(goQuoted(place)) \(problem)"
    let path = FieldPath(base.isEmpty ? "<nil>" : base)
    if outcome.errors.count < Self.maxErrors { outcome.errors.append(.invalid(path, "", message)) }
  }

  mutating func check(_ value: JSONValue, _ old: Former, _ node: SchemaNode) {
    if value.isNull {
      if node.kinds.isEmpty || node.isNullable {
        outcome.matches += 1
      } else {
        wrongKind(node.kindText, "null")
      }
      if let rules = node.rules { checkAllowed(value, rules) }
      return
    }
    checkKind(value, node)
    outcome.matches += 4
    if let rules = node.rules, rules.hasJunctors { checkJunctors(value, old, rules) }
    switch value {
    case .string(let text):
      if let rules = node.rules { checkText(text, rules) }
      outcome.matches += 1
    case .number(let number):
      if let rules = node.rules { checkNumber(number, rules) }
      outcome.matches += 2
    case .array(let items):
      checkItems(items, old, node)
      outcome.matches += 2
    default: break
    }
    if let rules = node.rules { checkAllowed(value, rules) }
    if case .object(let fields) = value {
      checkFields(fields, old, node)
      outcome.matches += 1
    }
  }

  private mutating func wrongKind(_ wanted: String, _ found: String) {
    let message = "\(place) in body must be of type \(wanted): \(goQuoted(found))"
    add { .typeInvalid($0, .string(found), message) }
  }

  private mutating func checkKind(_ value: JSONValue, _ node: SchemaNode) {
    let format = node.rules?.formatName ?? ""
    guard !node.kinds.isEmpty || !format.isEmpty else { return }
    let kind: SchemaNode.Kinds
    let name: String
    var width = ""
    switch value {
    case .string: (kind, name) = (.string, "string")
    case .bool: (kind, name) = (.boolean, "boolean")
    case .array: (kind, name) = (.array, "array")
    case .object: (kind, name) = (.object, "object")
    case .null: return
    case .number(let number):
      if number.int64 != nil {
        (kind, name, width) = ([.integer, .number], "integer", "int64")
      } else {
        let isWhole = number.double.map(Self.isWhole) ?? false
        (kind, name, width) = (isWhole ? [.integer, .number] : .number, "number", "float64")
      }
    }
    if node.kinds.isEmpty || !node.kinds.isDisjoint(with: kind) {
      outcome.matches += 2
      return
    }
    outcome.matches += 1
    let hasOwnForm = kind == .string || kind == .array
    if format.isEmpty || hasOwnForm { wrongKind(node.kindText, name) } else { wrongKind(format, width) }
  }

  /// Of what floats can count, with the same tolerance as upstream.
  static func isWhole(_ value: Double) -> Bool {
    guard value.magnitude < 9_007_199_254_740_992 else { return false }
    let near = value.rounded()
    return value == near || (value - near).magnitude / (value.magnitude + near.magnitude) < 1e-9
  }

  private mutating func checkItems(_ items: [JSONValue], _ old: Former, _ node: SchemaNode) {
    if let element = node.items {
      let former = FormerItems(old, node.list)
      for (index, item) in items.enumerated() {
        path.enter(index: index)
        descend(item, former.item(like: item), element)
      }
    }
    guard let counts = node.rules?.counts else { return }
    if let min = counts.min, items.count < min {
      invalid(.number(JSONNumber(items.count)), "should have at least \(min) items")
    }
    if let max = counts.max, items.count > max { add { .tooMany($0, items.count, max) } }
  }

  private mutating func checkFields(_ fields: JSONObject, _ old: Former, _ node: SchemaNode) {
    let rules = node.rules
    if let min = rules?.fieldCounts.min, fields.count < min {
      invalid(.number(JSONNumber(fields.count)), "should have at least \(min) properties")
      return
    }
    if let max = rules?.fieldCounts.max, fields.count > max {
      add { .tooMany($0, fields.count, max) }
      return
    }
    for (name, child) in fields {
      guard let inner = node.field(name) else { continue }
      var former = Former.unknown
      if case .value(.object(let before)) = old { former = before[name].map(Former.value) ?? .absent }
      path.enter(field: name)
      descend(child, former, inner)
    }
    for name in rules?.required ?? [] where fields[name] == nil {
      path.enter(field: name)
      add { .required($0, "") }
      path.leave()
    }
  }

  /// Checks the part that the path was led into, and leaves it; what is wrong in it is forgotten where it is
  /// as it was.
  private mutating func descend(_ value: JSONValue, _ old: Former, _ node: SchemaNode) {
    let count = outcome.errors.count
    let wasChanged = outcome.isChanged
    outcome.isChanged = false
    check(value, old, node)
    path.leave()
    if outcome.errors.count > count, !outcome.isChanged {
      switch old {
      case .unknown: break
      case .absent: outcome.isChanged = true
      case .value(let old):
        if value == old {
          outcome.errors.removeLast(outcome.errors.count - count)
        } else {
          outcome.isChanged = true
        }
      }
    }
    outcome.isChanged = outcome.isChanged || wasChanged
  }
}

/// A list as it was, by the keys of its elements; only lists with keys tell which element was which.
private struct FormerItems {
  private var keys: [String] = []
  private var byKey: [ExactText: JSONValue] = [:]

  init(_ old: SchemaValidation.Former, _ form: SchemaNode.ListForm?) {
    guard case .value(.array(let items)) = old, case .map(let keys) = form else { return }
    self.keys = keys
    for item in items { byKey[ListKeys.key(of: item, keys)] = item }
  }

  func item(like item: JSONValue) -> SchemaValidation.Former {
    keys.isEmpty
      ? .unknown : byKey[ListKeys.key(of: item, keys)].map(SchemaValidation.Former.value) ?? .absent
  }
}
