internal import CEL

/// Walks an expression, adds up the costs, and notes what it learns about the size of each node's value.
///
/// Because paths change (see `ValuePath`), the moment at which a size is first asked for is part of the result.
final class Estimator {
  /// The sizes of the keys and values in a list or map that the expression builds.
  private struct Entries {
    let isList: Bool
    let key: SizeRange
    let value: SizeRange

    func union(_ other: Entries?) -> Entries? {
      other.map { Entries(isList: isList, key: key.union($0.key), value: value.union($0.value)) }
    }
  }

  private struct Facts {
    var path: ValuePath?
    var size: SizeRange?
    var entries: Entries?
  }

  private let checked: CheckedExpression
  private let sizes: CostEstimate.SizeBound
  /// By `Expression.id`.
  private var facts: [Int: Facts] = [:]
  /// The variables of the enclosing comprehensions, innermost last.
  private var locals: [(name: String, facts: Facts)] = []

  init(_ checked: CheckedExpression, sizes: @escaping CostEstimate.SizeBound) {
    self.checked = checked
    self.sizes = sizes
  }

  func cost(of node: Expression) -> UInt64 {
    switch node.kind {
    case .literal: return 0
    case .identifier(let name):
      self[node].path = local(node).map(\.path) ?? ValuePath().appending(name)
      return 1
    case .has(let operand, _): return cost(of: operand)
    case .select(let operand, let field): return selectCost(node, operand, field)
    case .call(let call): return callCost(node, call)
    case .list(let elements): return listCost(node, elements)
    case .map(let entries): return mapCost(node, entries)
    case .object: return node.children.reduce(40) { $0.plus(cost(of: $1)) }
    case .comprehension(let loop):
      return loop.condition.literal?.bool == false ? bindingCost(node, loop) : loopCost(node, loop)
    }
  }

  private func selectCost(_ node: Expression, _ operand: Expression, _ field: String) -> UInt64 {
    let operandCost = cost(of: operand)
    self[node].path = path(of: operand, then: field)
    switch checked.type(of: operand) {
    case .map, .object, .parameter: return operandCost.plus(1)
    default: return operandCost
    }
  }

  private func listCost(_ node: Expression, _ elements: [Expression.Element]) -> UInt64 {
    var total: UInt64 = 10
    var values: SizeRange?
    for element in elements { add(element.value, to: &total, &values) }
    self[node].entries = Entries(isList: true, key: .exactly(1), value: values ?? .exactly(0))
    return total
  }

  private func mapCost(_ node: Expression, _ entries: [Expression.Entry]) -> UInt64 {
    var total: UInt64 = 30
    var keys: SizeRange?
    var values: SizeRange?
    for entry in entries {
      total = total.plus(cost(of: entry.key))
      add(entry.value, to: &total, &values)
      let key = size(of: entry.key) ?? .unknown
      keys = key.union(keys ?? key)
    }
    self[node].entries = Entries(isList: false, key: keys ?? .exactly(0), value: values ?? .exactly(0))
    return total
  }

  private func add(_ value: Expression, to total: inout UInt64, _ range: inout SizeRange?) {
    total = total.plus(cost(of: value))
    let size = size(of: value) ?? .unknown
    range = size.union(range ?? size)
  }

  // MARK: Calls

  private func callCost(_ node: Expression, _ call: Expression.Call) -> UInt64 {
    if call.function == "dyn", let argument = call.arguments.first {
      defer { copySizes(from: argument, to: node) }
      return cost(of: argument).plus(1)
    }
    var arguments: [Operand] = []
    for argument in call.arguments { arguments.append(operand(argument)) }
    let target = call.target.map(operand)
    return ownCost(
      node, CallSite(function: call.function, target: target, arguments: arguments, sizes: sizes))
  }

  private func operand(_ node: Expression) -> Operand {
    let cost = cost(of: node)
    return Operand(
      node: node, type: checked.type(of: node), cost: cost, path: path(of: node), knownSize: size(of: node))
  }

  /// The cost of the dearest overload that fits, and of the operands.
  private func ownCost(_ node: Expression, _ site: CallSite) -> UInt64 {
    let overloads = checked.overloads(of: node).map(\.id)
    var most: UInt64 = 0
    var result: SizeRange?
    for overload in overloads.isEmpty ? [""] : overloads {
      let estimate = site.estimate(overload)
      most = max(most, estimate.cost)
      if let size = estimate.size { result = size.union(result ?? size) }
      if overload == "index_list" || overload == "index_map" {
        let container = site.arguments[0].node
        result = entries(of: container)?.value
        self[node].path = path(of: container, then: overload == "index_list" ? "@items" : "@values")
      }
      result = result ?? size(of: node)
    }
    if let result { self[node].size = result }
    if site.function == Operator.conditional || overloads.contains("add_list") {
      let parts = site.arguments.suffix(2).map { entries(of: $0.node) }
      self[node].entries = parts[0]?.union(parts[1])
    }
    return most.plus(site.operandsCost)
  }

  // MARK: Comprehensions

  /// `cel.bind` and its like are comprehensions that never loop.
  private func bindingCost(_ node: Expression, _ loop: Expression.Comprehension) -> UInt64 {
    let start = declareAccumulator(loop)
    let body = cost(of: loop.result)
    locals.removeLast()
    copySizes(from: loop.result, to: node)
    return start.plus(body)
  }

  private func loopCost(_ node: Expression, _ loop: Expression.Comprehension) -> UInt64 {
    let start = declareAccumulator(loop)
    let depth = locals.count
    declareVariables(loop)
    let round = cost(of: loop.condition).plus(cost(of: loop.step))
    locals.removeLast(locals.count - depth)
    let end = cost(of: loop.result)
    locals.removeLast()
    let rounds = size(of: loop.range) ?? .unknown
    switch loop.initial.kind {
    case .literal: self[node].size = size(of: loop.initial)
    case .list, .map: self[node] = Facts(size: rounds, entries: entries(of: loop.step))
    default: break
    }
    return start.plus(end).plus(rounds.max.times(round))
  }

  /// Returns the cost of the range and of the initial value.
  private func declareAccumulator(_ loop: Expression.Comprehension) -> UInt64 {
    let total = cost(of: loop.range).plus(cost(of: loop.initial))
    let value = loop.initial
    locals.append(
      (loop.accumulator, Facts(path: path(of: value), size: size(of: value), entries: entries(of: value))))
    return total
  }

  private func declareVariables(_ loop: Expression.Comprehension) {
    let entries = entries(of: loop.range)
    let isList = entries?.isList ?? (checked.type(of: loop.range).name == "list")
    func declare(_ name: String, _ step: String, _ size: SizeRange?) {
      locals.append((name, Facts(path: path(of: loop.range, then: step), size: size)))
    }
    if let second = loop.secondVariable {
      declare(loop.variable, isList ? "@indices" : "@keys", entries?.key)
      declare(second, isList ? "@items" : "@values", entries?.value)
    } else {
      declare(loop.variable, isList ? "@items" : "@keys", isList ? entries?.value : entries?.key)
    }
  }

  // MARK: Facts

  private subscript(node: Expression) -> Facts {
    get { facts[node.id] ?? Facts() }
    set { facts[node.id] = newValue }
  }

  private func local(_ node: Expression) -> Facts? {
    node.identifier.flatMap { name in locals.last { $0.name == name }?.facts }
  }

  private func path(of node: Expression) -> ValuePath? { (local(node) ?? self[node]).path }

  private func path(of node: Expression, then step: String) -> ValuePath {
    (path(of: node) ?? ValuePath()).appending(step)
  }

  private func entries(of node: Expression) -> Entries? { self[node].entries ?? local(node)?.entries }

  private func copySizes(from source: Expression, to node: Expression) {
    self[node] = Facts(size: size(of: source), entries: entries(of: source))
  }

  private func size(of node: Expression) -> SizeRange? {
    if let size = self[node].size { return size }
    switch node.kind {
    case .literal(let value): return .exactly(value.costSize)
    case .list(let elements): return .exactly(elements.count)
    case .map(let entries): return .exactly(entries.count)
    default: break
    }
    if let bound = path(of: node).flatMap({ sizes($0.steps) }) {
      self[node].size = .upTo(bound)
      return .upTo(bound)
    }
    var type = checked.type(of: node)
    while let wrapped = type.wrapped { type = wrapped }
    switch type {
    case .bool, .int, .uint, .double, .duration, .timestamp: return .exactly(1)
    default: return local(node)?.size
    }
  }
}
