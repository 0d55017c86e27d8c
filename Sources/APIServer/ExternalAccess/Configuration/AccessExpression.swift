internal import CEL
internal import ComponentConfig
internal import KubeCEL
internal import KubeObject

/// A compiled CEL expression of an authentication or authorization configuration. It has one variable.
struct AccessExpression: Sendable {
  enum Variable { case claims, user, request }

  let source: String
  private let program: Program
  /// The escaped field names that the expression selects, such as `a__dot__b`, by the keys that they stand for.
  private let escapedNames: [String: String]

  init(_ field: ConfigurationField, of variable: Variable, isCondition: Bool = false) throws(Failure) {
    source = try field.requiredText()
    do {
      program = try Self.environment(variable).compile(source)
    } catch {
      throw field.failure("compilation failed: \(error)")
    }
    guard !isCondition || program.resultType == .bool else {
      throw field.failure("must evaluate to bool, not \(program.resultType)")
    }
    let names = program.checked.root.descendants.compactMap { Self.selection($0)?.field }
    escapedNames = Dictionary(names.map { (Self.unescaped($0), $0) }.filter { $0 != $1 }) { first, _ in first
    }
  }

  /// Whether the expression has `claims.NAME`, `claims.?NAME` or `has(claims.NAME)`.
  func selects(claim name: String) -> Bool {
    program.checked.root.descendants.compactMap(Self.selection).contains {
      $0.operand.identifier == "claims" && $0.field == name
    }
  }

  func evaluate(_ value: CELValue) throws(EvaluationError) -> CELValue {
    var budget = CostBudget()
    return try program.evaluate(Activation([value]), budget: &budget)
  }

  /// Evaluates the expression for claims or a user. As in kube-apiserver, every number is a double.
  func evaluate(json: JSONValue) throws(EvaluationError) -> CELValue { try evaluate(value(of: json)) }

  private func value(of json: JSONValue) -> CELValue {
    switch json {
    case .number(let number): return .double(number.double ?? 0)
    case .array(let elements): return .list(elements.map(value))
    case .object(let object):
      var entries: [CELMap.Entry] = []
      for (key, member) in object where !escapedNames.values.contains(key) {
        let value = value(of: member)
        entries.append((.string(key), value))
        if let escaped = escapedNames[key] { entries.append((.string(escaped), value)) }
      }
      return .map(CELMap(entries))
    default: return CELValue(json)
    }
  }

  private static func selection(_ node: Expression) -> (operand: Expression, field: String)? {
    switch node.kind {
    case .select(let operand, let field), .has(let operand, let field): (operand, field)
    case .call(let call) where call.function == Operator.optionalSelect:
      call.arguments.last?.literal?.string.map { (call.arguments[0], $0) }
    default: nil
    }
  }

  private static func unescaped(_ name: String) -> String {
    let parts = name.split(separator: "__", omittingEmptySubsequences: false)
    let characters: [Substring: String] = ["dot": ".", "dash": "-", "slash": "/", "underscores": "__"]
    guard !parts.count.isMultiple(of: 2) else { return name }
    // A reserved word, such as `__namespace__`, is escaped only as a whole name.
    if parts.count == 3, parts[0].isEmpty, parts[2].isEmpty {
      return characters[parts[1]] ?? String(parts[1])
    }
    let texts: [String] = parts.enumerated().compactMap { $0.isMultiple(of: 2) ? String($1) : characters[$1] }
    // A name such as `acme__role__c` has no escapes.
    return texts.count == parts.count ? texts.joined() : name
  }
}

extension AccessExpression {
  private static func environment(_ variable: Variable) -> Environment {
    let declaration: Environment.Variable =
      switch variable {
      case .claims: .init("claims", .map(.string, .dyn))
      case .user: .init("user", object("UserInfo", strings: ["username", "uid"], membership).type)
      case .request: .init("request", request.type)
      }
    return KubeEnvironment.base.extended(variables: [declaration])
  }

  private static let membership: [ObjectType.Field] = [
    .init("groups", .list(.string)), .init("extra", .map(.string, .list(.string))),
  ]

  private static let request: DeclaredType = {
    let requirement = object(
      "SelectorRequirement", strings: ["key", "operator"], [.init("values", .list(.string))])
    func selector(_ name: String) -> DeclaredType {
      object(name, strings: ["rawSelector"], [.init("requirements", .list(requirement))])
    }
    let resource = object(
      "ResourceAttributes",
      strings: ["namespace", "verb", "group", "version", "resource", "subresource", "name"],
      [
        .init("fieldSelector", selector("FieldSelectorAttributes")),
        .init("labelSelector", selector("LabelSelectorAttributes")),
      ])
    let other = object("NonResourceAttributes", strings: ["path", "verb"], [])
    let attributes: [ObjectType.Field] = [
      .init("resourceAttributes", resource), .init("nonResourceAttributes", other),
    ]
    return object("SubjectAccessReviewSpec", strings: ["user", "uid"], membership + attributes)
  }()

  private static func object(_ name: String, strings: [String], _ others: [ObjectType.Field]) -> DeclaredType
  {
    .object("kubernetes." + name, strings.map { ObjectType.Field($0, .string) } + others)
  }
}
