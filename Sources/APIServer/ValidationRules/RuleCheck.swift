internal import CEL
internal import CELCost
internal import KubeCEL
package import KubeObject

/// The checks of a schema's rules when its CRD is written. The messages are kube-apiserver's.
package struct RuleCheck {
  /// Where in the schema a node is.
  private struct Place {
    var path: FieldPath
    /// How many values of the node an object can have; nil if the schema sets no bound.
    var cardinality: UInt64? = 1
    /// The outermost list around it whose elements can't be matched with their old values.
    var uncorrelatable: FieldPath?
  }

  private static let maxRuleCost: UInt64 = 10_000_000
  private static let maxSchemaCost: UInt64 = 100_000_000
  private static let reasons = [
    "FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired",
  ]

  private var errors: [FieldError] = []
  private var defaultErrors: [FieldError] = []
  private var defaultsBudget = CostBudget()
  private var costs: [(path: FieldPath, cost: UInt64)] = []

  /// - schema: a structural `openAPIV3Schema` whose defaults fit its other constraints.
  package static func errors(in schema: JSONValue, at path: FieldPath) -> [FieldError] {
    guard let root = SchemaRules(schema).root else { return [] }
    var check = RuleCheck()
    check.visit(schema, root, Place(path: path))
    check.checkTotalCost(at: path)
    return check.defaultErrors.isEmpty ? check.errors : check.defaultErrors
  }

  private mutating func visit(_ schema: JSONValue?, _ node: RuleNode?, _ place: Place) {
    guard let schema, let node, node.hasRules else { return }
    if let value = schema["default"] { checkDefault(value, node, place.path.child("default")) }
    for (name, inner) in node.propertiesWithRules {
      var place = place
      place.path = place.path.child("properties").key(name)
      if schema["additionalProperties"] != nil { place.cardinality = nil }
      visit(schema.at("properties", name), inner, place)
    }
    for (step, inner, limit) in [
      ("additionalProperties", node.additional, "maxProperties"), ("items", node.items, "maxItems"),
    ] {
      var below = Place(path: place.path.child(step), cardinality: nil, uncorrelatable: place.uncorrelatable)
      if let outer = place.cardinality, let count = SchemaTypes.bound(schema, limit) {
        below.cardinality = Self.product(outer, UInt64(count))
      }
      if step == "items", node.mapKeys.isEmpty { below.uncorrelatable = place.uncorrelatable ?? place.path }
      visit(schema[step], inner, below)
    }
    let path = place.path.child("x-kubernetes-validations")
    let count = errors.count
    for (index, rule) in node.rules.enumerated() { checkFields(rule, path.index(index)) }
    guard errors.count == count, !node.rules.isEmpty else { return }
    guard let type = node.type else {
      let problem = "failed to construct type information for x-kubernetes-validations rules"
      let cause = "unable to convert structural schema to CEL declarations"
      return errors.append(.internalError(path, "internal error: \(problem): \(cause)"))
    }
    for (index, rule) in node.rules.enumerated() { checkPrograms(rule, type, path.index(index), place) }
  }

  /// A default must be valid both in a new object and in an update that leaves it as it is.
  private mutating func checkDefault(_ value: JSONValue, _ node: RuleNode, _ path: FieldPath) {
    for old in [value, nil] as [JSONValue?] where !defaultsBudget.isExceeded {
      var evaluation = RuleEvaluation(at: path, ratchets: false, budget: defaultsBudget)
      evaluation.visit(value, old: old, node)
      defaultsBudget = evaluation.budget
      defaultErrors += evaluation.errors
      if !evaluation.errors.isEmpty { return }
    }
  }

  private mutating func checkFields(_ compiled: CompiledRule, _ path: FieldPath) {
    let rule = compiled.source
    let (expression, message) = (rule.expression.withoutOuterSpace, rule.message.withoutOuterSpace)
    var found: [FieldError] = []
    func invalid(_ field: String, _ value: String, _ problem: String) {
      found.append(.invalid(path.child(field), .string(value), problem))
    }
    if expression.isEmpty {
      found.append(.required(path.child("rule"), "rule is not specified"))
    } else if !rule.message.isEmpty, message.isEmpty {
      invalid("message", rule.message, "must be non-empty if specified")
    } else if message.hasLineBreak {
      invalid("message", rule.message, "must not contain line breaks")
    } else if expression.hasLineBreak, message.isEmpty {
      found.append(.required(path.child("message"), "message must be specified if rule contains line breaks"))
    }
    if !rule.messageExpression.isEmpty, rule.messageExpression.withoutOuterSpace.isEmpty {
      found.append(
        .required(path.child("messageExpression"), "messageExpression must be non-empty if specified"))
    }
    if let reason = rule.reason, !Self.reasons.contains(reason) {
      found.append(.notSupported(path.child("reason"), .string(reason), Self.reasons))
    }
    if !rule.fieldPath.isEmpty {
      if rule.fieldPath.withoutOuterSpace.isEmpty {
        invalid("fieldPath", rule.fieldPath, "must be non-empty if specified")
      }
      if rule.fieldPath.hasLineBreak { invalid("fieldPath", rule.fieldPath, "must not contain line breaks") }
      if compiled.fieldPath == nil { invalid("fieldPath", rule.fieldPath, "must be a valid path") }
    }
    errors += found
  }

  private mutating func checkPrograms(
    _ rule: CompiledRule, _ type: DeclaredType, _ path: FieldPath, _ place: Place
  ) {
    switch rule.program {
    case .failure(let failure):
      errors.append(.invalid(path.child("rule"), rule.source.shown, failure.message))
    case .success(let program):
      let count = place.cardinality ?? UInt64(SchemaTypes.maxRequestBytes / (type.minSerializedSize + 1))
      checkCost(Self.product(Self.cost(of: program, type), count), of: "rule", path)
      switch rule.messageProgram {
      case .failure(let failure)?:
        errors.append(.invalid(path.child("messageExpression"), rule.source.shown, failure.message))
      case .success(let program)?: checkCost(Self.cost(of: program, type), of: "messageExpression", path)
      case nil: break
      }
    }
    if rule.usesOldSelf, let list = place.uncorrelatable {
      let problem = "oldSelf cannot be used on the uncorrelatable portion of the schema within \(list)"
      errors.append(.invalid(path.child("rule"), .string(rule.source.expression), problem))
    } else if !rule.usesOldSelf, let flag = rule.source.optionalOldSelf {
      let problem = "may not be set if oldSelf is not used in rule"
      errors.append(.invalid(path.child("optionalOldSelf"), .bool(flag), problem))
    }
  }

  // MARK: Costs

  private static func cost(of program: Program, _ type: DeclaredType) -> UInt64 {
    CostEstimate.maximum(of: program.checked, root: type)
  }

  private static func product(_ one: UInt64, _ other: UInt64) -> UInt64 {
    let (product, overflows) = one.multipliedReportingOverflow(by: other)
    return overflows ? .max : product
  }

  private mutating func checkCost(_ cost: UInt64, of field: String, _ path: FieldPath) {
    costs.append((path.child(field), cost))
    guard cost > Self.maxRuleCost else { return }
    errors.append(
      .forbidden(path.child(field), Self.excess("estimated \(field) cost", cost, Self.maxRuleCost)))
  }

  private mutating func checkTotalCost(at path: FieldPath) {
    let total: UInt64 = costs.reduce(0) { $0 + min($1.cost, .max - $0) }
    guard total > Self.maxSchemaCost else { return }
    let whole = "for entire OpenAPIv3 schema"
    for (path, _) in costs.filter({ $0.cost >= Self.maxSchemaCost / 100 }).sorted(by: { $0.cost > $1.cost })
      .prefix(4)
    {
      errors.append(
        .forbidden(path, "contributed to estimated rule cost total exceeding cost limit " + whole))
    }
    let name = "x-kubernetes-validations estimated rule cost total " + whole
    errors.append(.forbidden(path, Self.excess(name, total, Self.maxSchemaCost)))
  }

  private static func excess(_ name: String, _ cost: UInt64, _ limit: UInt64) -> String {
    var factor = "more than 100"
    if cost <= limit * 100 {
      // A factor near 1 needs more digits, or it would read as no excess.
      let scale: UInt64 = cost * 2 < limit * 3 ? 1_000_000 : 10
      let scaled = (cost * scale + limit / 2) / limit
      factor = "\(scaled / scale).\(String(scale + scaled % scale).dropFirst())"
    }
    return "\(name) exceeds budget by factor of \(factor)x (try simplifying the rule, or adding maxItems, "
      + "maxProperties, and maxLength where arrays, maps, and strings are declared)"
  }
}
