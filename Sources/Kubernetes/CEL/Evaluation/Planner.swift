internal import Regex

/// Turns a checked tree into nodes: variables become slots, and constant literals and conversions are computed now.
///
/// The functions that recurse only collect the planned children, so that their frames are small.
struct Planner {
  private static let conversions: Set<String> = [
    "bool", "bytes", "double", "duration", "dyn", "int", "string", "timestamp", "type", "uint",
  ]

  private let checked: CheckedExpression
  private let environment: Environment
  /// The variables of the comprehensions around the current node, by slot.
  private var locals: [(name: String, isRead: Bool)] = []
  private var localCount = 0
  private let work = Work()

  static func plan(_ checked: CheckedExpression, in environment: Environment) throws(EvaluationError)
    -> Program
  {
    var planner = Planner(checked: checked, environment: environment)
    let root = try planner.plan(checked.root)
    return Program(checked: checked, root: root, localCount: planner.localCount)
  }

  private mutating func plan(_ node: Expression) throws(EvaluationError) -> any Node {
    if case .comprehension = node.kind { return try planComprehension(node) }
    let children = node.children
    var planned: [any Node] = []
    while planned.count < children.count { planned.append(try plan(children[planned.count])) }
    return try finish(node, planned)
  }

  private mutating func finish(_ node: Expression, _ children: [any Node]) throws(EvaluationError) -> any Node
  {
    switch node.kind {
    case .literal(let value): return Constant(value)
    case .identifier(let name): return reference(to: name)
    case .select(let operand, let field):
      return Self.path(children[0], PathNode.Step(key: .string(field), owner: objectType(of: operand)))
    case .has(let operand, let field):
      return Self.path(
        children[0], PathNode.Step(key: .string(field), isTest: true, owner: objectType(of: operand)))
    case .call(let call): return try finish(call, children, overloads: checked.overloads(of: node))
    case .list(let elements):
      let items: [AggregateNode.Item] = zip(children, elements).map { (nil, $0, $1.isOptional) }
      return try Self.folded(AggregateNode(.list, items), children)
    case .map(let entries):
      let items: [AggregateNode.Item] = entries.indices.map {
        (children[2 * $0], children[2 * $0 + 1], entries[$0].isOptional)
      }
      return try Self.folded(AggregateNode(.map, items), children)
    case .object(let name, let fields):
      return AggregateNode(
        .object(name), zip(children, fields).map { (Constant(.string($1.name)), $0, $1.isOptional) })
    case .comprehension: preconditionFailure("a comprehension plans its own children")
    }
  }

  /// The value of a node if all its children are constant, or else the node.
  private static func folded(_ node: any Node, _ children: [any Node]) throws(EvaluationError) -> any Node {
    guard children.allSatisfy({ $0 is Constant }) else { return node }
    var frame = Frame()
    return Constant(try node.evaluate(&frame))
  }

  // MARK: Paths

  private mutating func reference(to name: String) -> any Node {
    if let slot = locals.lastIndex(where: { $0.name == name }) {
      locals[slot].isRead = true
      return PathNode(.local(slot))
    }
    let slot = environment.slot(of: name)
    if slot == nil, let type = environment.type(named: name) { return Constant(.type(type.name)) }
    return PathNode(.variable(slot: slot, name: name))
  }

  private func objectType(of node: Expression) -> ObjectType? {
    let type = checked.type(of: node)
    return if case .object(let object) = type.wrapped ?? type { object } else { nil }
  }

  private static func path(_ operand: any Node, _ step: PathNode.Step) -> PathNode {
    guard let path = operand as? PathNode, path.steps.last?.isTest != true else {
      return PathNode(.node(operand), [step])
    }
    return PathNode(path.start, path.steps + [step])
  }

  private static func free(_ node: any Node) -> any Node {
    (node as? PathNode).map { PathNode($0.start, $0.steps, isFree: true) } ?? node
  }

  // MARK: Calls

  private func finish(_ call: Expression.Call, _ operands: [any Node], overloads: [Overload])
    throws(EvaluationError)
    -> any Node
  {
    let constants = operands.map { ($0 as? Constant)?.value }
    switch call.function {
    case Operator.and, Operator.or:
      return LogicalNode(operands[0], operands[1], decisive: call.function == Operator.or)
    case Operator.equals, Operator.notEquals:
      return EqualityNode(operands[0], operands[1], isNegated: call.function == Operator.notEquals)
    case Operator.conditional:
      return PathNode(.conditional(operands[0], Self.free(operands[1]), Self.free(operands[2])))
    case Operator.index, Operator.optionalIndex, Operator.optionalSelect:
      let key = constants[1].flatMap { $0.isIndex ? $0 : nil }
      let step = PathNode.Step(
        key: key ?? .null, index: key == nil ? Self.free(operands[1]) : nil,
        isOptional: call.function != Operator.index, owner: objectType(of: call.arguments[0]))
      return Self.path(operands[0], step)
    case "or" where operands.count == 2, "orValue" where operands.count == 2:
      return FallbackNode(operands[0], operands[1], unwraps: call.function == "orValue")
    case Operator.in where overloads.map(\.id) == ["in_list"]:
      if let node = try Self.membership(of: operands[0], in: constants[1]?.list) { return node }
    default: break
    }
    let function = environment.functions[call.function] ?? Function(call.function, [])
    let node = CallNode(function, operands, overloads: try specialized(overloads, for: constants))
    return Self.conversions.contains(call.function) && operands.count == 1
      ? try Self.folded(node, operands) : node
  }

  /// Specializers compile regular expressions. When they have used up their work, the remaining calls compile theirs
  /// at run time, which limits the time and memory that one program takes here.
  private func specialized(_ overloads: [Overload], for constants: [CELValue?]) throws(EvaluationError)
    -> [Overload]
  {
    var result = overloads
    for index in overloads.indices {
      guard let specialize = overloads[index].specialize else { continue }
      guard let pattern = constants.dropFirst().first??.string else { continue }
      let steps = max(RegularExpression.compileWork(pattern), Work.limit / Limits.patterns)
      guard (try? work.add(steps)) != nil else { continue }
      if let faster = try specialize(constants) { result[index].implementation = faster }
    }
    return result
  }

  private static func membership(of operand: any Node, in list: CELList?) throws(EvaluationError) -> (
    any Node
  )? {
    guard let elements = try list?.elements() else { return nil }
    if elements.isEmpty { return Constant(.bool(false)) }
    for element in elements {
      switch element {
      case .bool, .int, .uint, .double, .string: continue
      default: return nil
      }
    }
    return MembershipNode(operand, Set(elements.compactMap(ValueKey.init)))
  }

  // MARK: Comprehensions

  /// The parts of a comprehension that a user wrote. Only `ExpressionBuilder` makes comprehensions, so it has one of
  /// these forms.
  private final class Shape {
    /// The range, or the value of a binding.
    let source: Expression
    let variables: [String]
    let filter: Expression?
    let body: Expression
    /// The call that combines the body with the accumulator. A binding has none.
    let step: Expression.Call?

    init(_ node: Expression) {
      guard case .comprehension(let loop) = node.kind else { preconditionFailure("not a comprehension") }
      guard let outer = loop.step.call else {
        (source, variables, filter, body, step) = (loop.initial, [loop.accumulator], nil, loop.result, nil)
        return
      }
      let isFiltered = outer.function == Operator.conditional
      let step = (isFiltered ? outer.arguments[1].call : nil) ?? outer
      let last = step.arguments[step.arguments.count - 1]
      source = loop.range
      variables = [loop.variable] + (loop.secondVariable.map { [$0] } ?? [])
      filter = isFiltered ? outer.arguments[0] : nil
      body = step.function == Operator.add ? last.children.first ?? last : last
      self.step = step
    }
  }

  private mutating func planComprehension(_ node: Expression) throws(EvaluationError) -> any Node {
    let shape = Shape(node)
    let source = try plan(shape.source)
    let slot = locals.count
    declare(shape.variables)
    defer { locals.removeLast(shape.variables.count) }
    var filter: (any Node)?
    if let condition = shape.filter { filter = try plan(condition) }
    let body = try plan(shape.body)
    return finish(shape, source: source, slot: slot, filter: filter, body: body)
  }

  private mutating func declare(_ variables: [String]) {
    locals += variables.map { ($0, false) }
    localCount = max(localCount, locals.count)
  }

  private func finish(_ shape: Shape, source: any Node, slot: Int, filter: (any Node)?, body: any Node)
    -> any Node
  {
    guard let step = shape.step else {
      // cel-go evaluates the value when it is first read.
      return BindingNode(slot: slot, value: locals[slot].isRead ? source : Constant(.null), body: body)
    }
    let loop = Loop(range: source, slot: slot, hasTwoVariables: shape.variables.count == 2)
    let kind: CollectorNode.Kind
    switch step.function {
    case Operator.and, Operator.or: return QuantifierNode(loop, body, decisive: step.function == Operator.or)
    case Operator.add:
      kind = step.arguments[1].literal != nil ? .exactlyOne : .list(elementCost: body is Constant ? 0 : 10)
    default: kind = step.arguments.count == 3 ? .mapValues : .mapEntries
    }
    return CollectorNode(kind, loop, filter: filter, transform: body)
  }
}
