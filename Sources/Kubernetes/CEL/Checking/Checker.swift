/// Infers the type of each node, and finds the overloads of each call. It builds a new tree, in which names are resolved.
///
/// The functions that recurse only collect the checked children, so that their frames are small.
struct Checker {
  private let environment: Environment
  /// Without it every node is `dyn`, and what the checker would refuse fails at run time.
  private let checksTypes: Bool
  private var builder = ExpressionBuilder()
  private var unifier = Unifier()
  private var types: [CELType] = []
  private var overloads: [[Overload]] = []
  /// The variables of the comprehensions around the current node, the innermost last.
  private var locals: [Environment.Variable] = []
  private var usedVariables: Set<String> = []
  private var issues: [Issue] = []

  static func check(_ tree: Expression, in environment: Environment, checksTypes: Bool) -> (
    CheckedExpression, [Issue]
  ) {
    var checker = Checker(environment: environment, checksTypes: checksTypes)
    let root = checker.check(tree)
    let types = checker.types.map { checker.unifier.resolve($0, isFinal: true) }
    if checker.unifier.isOverflown {
      checker.issues = [Issue("a type in the expression has more than \(Limits.typeSize) parts", offset: nil)]
    }
    let checked = CheckedExpression(
      root: root, types: types, overloads: checker.overloads, usedVariables: checker.usedVariables)
    return (checked, checker.issues)
  }

  private mutating func check(_ node: Expression) -> Expression {
    if let resolved = resolvedName(node) { return resolved }
    if case .comprehension = node.kind { return checkComprehension(node) }
    let function = qualifiedFunction(of: node)
    var children = function == nil ? node.children : Array(node.children.dropFirst())
    var index = 0
    while index < children.count {
      children[index] = check(children[index])
      index += 1
    }
    return finish(node, children, qualifiedFunction: function)
  }

  private mutating func finish(_ node: Expression, _ children: [Expression], qualifiedFunction: String?)
    -> Expression
  {
    switch node.kind {
    case .literal(let value): return record(node.kind, Self.type(of: value), at: node)
    case .identifier(let name): return record(node.kind, undeclared(name, at: node), at: node)
    case .select(_, let field):
      return record(.select(children[0], field: field), fieldType(field, of: children[0], at: node), at: node)
    case .has(_, let field):
      _ = fieldType(field, of: children[0], at: node)
      return record(.has(children[0], field: field), .bool, at: node)
    case .call(let call):
      let target = call.target != nil && qualifiedFunction == nil ? children[0] : nil
      let arguments = Array(children.suffix(call.arguments.count))
      return finish(
        Expression.Call(function: qualifiedFunction ?? call.function, target: target, arguments: arguments),
        at: node)
    case .list(let elements):
      return finishList(zip(children, elements).map { .init(value: $0, isOptional: $1.isOptional) }, at: node)
    case .map(let entries):
      let checked = entries.indices.map {
        Expression.Entry(
          key: children[2 * $0], value: children[2 * $0 + 1], isOptional: entries[$0].isOptional)
      }
      return finishMap(checked, at: node)
    case .object(let name, let fields):
      let checked = zip(children, fields).map {
        Expression.FieldValue(name: $1.name, value: $0, isOptional: $1.isOptional, offset: $1.offset)
      }
      return record(.object(typeName: name, checked), objectType(name, checked, at: node), at: node)
    case .comprehension: preconditionFailure("a comprehension checks its own children")
    }
  }

  private mutating func record(
    _ kind: Expression.Kind, _ type: CELType, _ found: [Overload] = [], at node: Expression
  )
    -> Expression
  {
    types.append(checksTypes ? unifier.resolve(type) : .dyn)
    overloads.append(found)
    builder.offset = node.offset
    return builder.make(kind)
  }

  @discardableResult
  private mutating func report(_ message: @autoclosure () -> String, at offset: Int) -> CELType {
    if checksTypes, issues.count < Limits.issues { issues.append(Issue(message(), offset: offset)) }
    return .error
  }

  private mutating func require(_ expected: CELType, of node: Expression) -> Bool {
    if unifier.unify(expected, types[node.id]) { return true }
    let message = Issue.mismatch(expected: expected, found: types[node.id])
    report(message, at: node.offset)
    return false
  }

  private static func type(of literal: CELValue) -> CELType { CELType.predeclared[literal.typeName] ?? .dyn }

  // MARK: Names

  private mutating func undeclared(_ name: String, at node: Expression) -> CELType {
    report("undeclared reference to '\(name)' (in container '')", at: node.offset)
  }

  /// The identifier that `a` or `a.b.c` stands for, if it is the name of a variable or type.
  private mutating func resolvedName(_ node: Expression) -> Expression? {
    guard let name = node.qualifiedName else { return nil }
    if let local = locals.last(where: { $0.name == name }) {
      return record(.identifier(name), local.type, at: node)
    }
    if let slot = environment.slot(of: name) {
      usedVariables.insert(name)
      return record(.identifier(name), environment.variables[slot].type, at: node)
    }
    return environment.type(named: name).map { record(.identifier(name), .type($0), at: node) }
  }

  /// The function that `a.b.f(x)` calls, if `a.b.f` is its name.
  private func qualifiedFunction(of node: Expression) -> String? {
    guard let call = node.call, let prefix = call.target?.qualifiedName else { return nil }
    return environment.functions["\(prefix).\(call.function)"]?.name
  }

  private mutating func fieldType(
    _ field: String, of operand: Expression, isOptional: Bool = false, at node: Expression
  )
    -> CELType
  {
    let operandType = unifier.resolve(types[operand.id])
    let container = operandType.wrapped ?? operandType
    var type = CELType.dyn
    switch container {
    case .map(_, let value): type = value
    case .object(let object):
      type = object.field(field)?.type.type ?? report("undefined field '\(field)'", at: node.offset)
    case .parameter: _ = unifier.unify(.dyn, container)
    case .dyn, .error: break
    default: report("type '\(container.checkerText)' does not support field selection", at: node.offset)
    }
    return isOptional || operandType.wrapped != nil ? .optional(type) : type
  }

  // MARK: Calls

  private mutating func finish(_ call: Expression.Call, at node: Expression) -> Expression {
    guard let function = environment.functions[call.function] else {
      return record(.call(call), undeclared(call.function, at: node), at: node)
    }
    if call.function == Operator.optionalSelect, let field = call.arguments[1].literal?.string {
      let type = fieldType(field, of: call.arguments[0], isOptional: true, at: node)
      return record(.call(call), type, function.overloads, at: node)
    }
    if call.function == Operator.and || call.function == Operator.or {
      let fits = call.arguments.map { require(.bool, of: $0) }
      return record(.call(call), fits.contains(false) ? .error : .bool, function.overloads, at: node)
    }
    let operands = call.operands.map { types[$0.id] }
    var found: [Overload] = []
    var result: CELType?
    for overload in function.overloads
    where overload.isMember == (call.target != nil) && overload.parameters.count == operands.count {
      let signature = unifier.instantiate(overload)
      guard unifier.unify(operands, signature.dropLast()) else { continue }
      let type = unifier.resolve(signature[operands.count])
      result = result == nil || result == type ? type : .dyn
      found.append(overload)
    }
    return record(.call(call), result ?? noOverload(for: call, operands, at: node), found, at: node)
  }

  private mutating func noOverload(for call: Expression.Call, _ operands: [CELType], at node: Expression)
    -> CELType
  {
    var names = operands.map { unifier.resolve($0, isFinal: true).checkerText }
    let receiver = call.target == nil ? "" : names.removeFirst() + "."
    return report(
      "found no matching overload for '\(call.function)' applied to '\(receiver)(\(names.joined(separator: ", ")))'",
      at: node.offset)
  }

  // MARK: Literals

  /// The type that an element, an entry's value or a field's value contributes.
  private mutating func itemType(_ value: Expression, isOptional: Bool) -> CELType {
    let type = types[value.id]
    guard isOptional, type != .dyn else { return type }
    if type.wrapped == nil {
      report(Issue.mismatch(expected: .optional(type), found: type), at: value.offset)
    }
    return type.wrapped ?? type
  }

  private mutating func commonType(_ types: [CELType]) -> CELType {
    guard let first = types.first else { return unifier.newVariable() }
    return types.dropFirst().reduce(first) {
      unifier.unify($0, $1) ? ($0.isAsGeneral(as: $1) ? $0 : $1) : .dyn
    }
  }

  private mutating func finishList(_ elements: [Expression.Element], at node: Expression) -> Expression {
    let element = commonType(elements.map { itemType($0.value, isOptional: $0.isOptional) })
    return record(.list(elements), .list(element), at: node)
  }

  private mutating func finishMap(_ entries: [Expression.Entry], at node: Expression) -> Expression {
    let key = commonType(entries.map { types[$0.key.id] })
    let value = commonType(entries.map { itemType($0.value, isOptional: $0.isOptional) })
    return record(.map(entries), .map(key, value), at: node)
  }

  private mutating func objectType(_ name: String, _ fields: [Expression.FieldValue], at node: Expression)
    -> CELType
  {
    guard let type = environment.type(named: name) else {
      return environment.slot(of: name) == nil
        ? undeclared(name, at: node) : report("'\(name)' is not a type", at: node.offset)
    }
    guard case .object(let object) = type else {
      return report("'\(name)' is not a message type", at: node.offset)
    }
    for field in fields {
      let expected =
        object.field(field.name)?.type.type ?? report("undefined field '\(field.name)'", at: field.offset)
      let found = itemType(field.value, isOptional: field.isOptional)
      if unifier.unify(expected, found) { continue }
      report(
        "expected type of field '\(field.name)' is '\(expected.checkerText)' but provided type is '\(found.checkerText)'",
        at: field.offset)
    }
    return type
  }

  // MARK: Comprehensions

  private mutating func checkComprehension(_ node: Expression) -> Expression {
    var parts = node.children
    let outerCount = locals.count
    parts[0] = check(parts[0])
    parts[1] = check(parts[1])
    declareVariables(of: node, range: parts[0], initial: parts[1])
    parts[2] = check(parts[2])
    parts[3] = check(parts[3])
    _ = require(types[parts[1].id], of: parts[3])
    locals.removeLast(locals.count - outerCount - 1)
    parts[4] = check(parts[4])
    locals.removeLast()
    return finishComprehension(node, parts)
  }

  private mutating func declareVariables(of node: Expression, range: Expression, initial: Expression) {
    guard case .comprehension(let loop) = node.kind else { return }
    var (key, value) = (CELType.dyn, CELType.dyn)
    switch unifier.resolve(types[range.id]) {
    case .list(let element): (key, value) = (loop.secondVariable == nil ? element : .int, element)
    case .map(let keyType, let valueType): (key, value) = (keyType, valueType)
    case .dyn, .error, .parameter: _ = unifier.unify(.dyn, types[range.id])
    case let type:
      key = report(
        "expression of type '\(type.checkerText)' cannot be range of a comprehension (must be list, map, or dynamic)",
        at: range.offset)
      value = key
    }
    locals += [
      Environment.Variable(loop.accumulator, types[initial.id]), Environment.Variable(loop.variable, key),
    ]
    if let second = loop.secondVariable { locals.append(Environment.Variable(second, value)) }
  }

  private mutating func finishComprehension(_ node: Expression, _ parts: [Expression]) -> Expression {
    guard case .comprehension(let loop) = node.kind else { return node }
    let checked = Expression.Comprehension(
      range: parts[0], variable: loop.variable, secondVariable: loop.secondVariable,
      accumulator: loop.accumulator,
      initial: parts[1], condition: parts[2], step: parts[3], result: parts[4])
    return record(.comprehension(checked), types[parts[4].id], at: node)
  }
}

extension Expression {
  /// The text of `a` or of `a.b.c`.
  fileprivate var qualifiedName: String? {
    var (node, parts): (Expression, [String]) = (self, [])
    while case .select(let operand, let field) = node.kind {
      parts.append(field)
      node = operand
    }
    return node.identifier.map { ([$0] + parts.reversed()).joined(separator: ".") }
  }
}
