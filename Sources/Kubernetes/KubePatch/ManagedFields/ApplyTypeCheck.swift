package import KubeObject

/// Checks that an applied configuration has the types of its schema, because nobody can own a field that the
/// schema does not have. The messages are those of Kubernetes, which clients match on.
package struct ApplyTypeCheck {
  private static let maxErrors = 100

  private let allowsDuplicates: Bool
  private var path: [PathElement] = []
  private var errors: [String] = []

  private init(allowsDuplicates: Bool) { self.allowsDuplicates = allowsDuplicates }

  /// Returns what is wrong, such as `.spec.size: field not declared in schema`, or nil.
  package static func failure(
    in configuration: JSONValue, _ schema: any MergeSchema, allowsDuplicates: Bool = false
  ) -> String? {
    var check = ApplyTypeCheck(allowsDuplicates: allowsDuplicates)
    check.visit(configuration, schema)
    return check.errors.count > 1
      ? (["errors:"] + check.errors).joined(separator: "\n  ") : check.errors.first
  }

  private mutating func fail(_ message: String) {
    guard errors.count < Self.maxErrors else { return }
    errors.append(shortened(path.map { shortened($0.shown) }.joined()) + ": " + message)
  }

  private mutating func visit(_ value: JSONValue, _ schema: any MergeSchema) {
    switch (schema.valueKind, value) {
    case (_, .null), (.any, _), (.string, .string), (.number, .number), (.boolean, .bool): break
    case (.object, .object(let members)): visit(members, schema)
    case (.list, .array(let items)): visit(items, schema)
    case (let kind, _): fail("expected \(kind.rawValue), got \(shortened(value.text))")
    }
  }

  private mutating func visit(_ members: JSONObject, _ schema: any MergeSchema) {
    for (name, member) in members {
      path.append(.field(name))
      defer { path.removeLast() }
      // Kubernetes reports one undeclared field of an object.
      guard let inner = schema.field(name) else { return fail("field not declared in schema") }
      visit(member, inner)
    }
  }

  private mutating func visit(_ items: [JSONValue], _ schema: any MergeSchema) {
    let (form, element) = (schema.form, schema.element)
    var seen: Set<PathElement> = []
    for (index, item) in items.enumerated() {
      if let problem = Self.missingIdentity(of: item, form) { return fail("element \(index): \(problem)") }
      let step: PathElement =
        switch form {
        case .list(let keys): FieldWalk.step(to: item, keys)
        case .set: .value(item)
        case .leaf, .object: .index(index)
        }
      if !allowsDuplicates, !seen.insert(step).inserted {
        fail("duplicate entries for key \(shortened(step.shown))")
      }
      path.append(step)
      visit(item, element)
      path.removeLast()
    }
  }

  /// Why the element cannot be told from the others of its list, or nil if it can.
  private static func missingIdentity(of item: JSONValue, _ form: MergeForm) -> String? {
    switch (form, item) {
    case (.set, .null): "associative list without keys has an element that's an explicit null"
    case (.list, .null): "associative list with keys may not have a null element"
    case (.list(let keys), .object(let members)):
      keys.contains { members[$0.name] != nil || $0.defaultValue != nil }
        ? nil
        : "associative list with keys has an element that omits all key fields "
          + "[\(keys.map { goQuoted($0.name) }.joined(separator: " "))] "
          + "(and doesn't have default values for any key fields)"
    case (.list, _): "associative list with keys may not have non-map elements"
    default: nil
    }
  }
}
