/// A call that the parser replaces with another expression.
package struct Macro: Sendable {
  /// Returns nil to leave the call as it is. The target is nil for a macro that is not a member.
  package typealias Expander =
    @Sendable (inout ExpressionBuilder, _ target: Expression?, _ arguments: [Expression]) throws(Issue) ->
    Expression?

  let name: String
  let argumentCount: Int
  let isMember: Bool
  let expand: Expander

  package init(_ name: String, argumentCount: Int, isMember: Bool = true, expand: @escaping Expander) {
    self.name = name
    self.argumentCount = argumentCount
    self.isMember = isMember
    self.expand = expand
  }
}

/// Makes the nodes of one tree. A macro may use a node twice, since the checker copies the tree.
package struct ExpressionBuilder {
  /// The accumulator of the standard macros. An expression cannot name it.
  package static let accumulator = "@result"

  private(set) var count = 0
  /// The position that new nodes get.
  var offset = 0

  package mutating func make(_ kind: Expression.Kind) -> Expression {
    count += 1
    return Expression(id: count - 1, offset: offset, kind)
  }

  package mutating func literal(_ value: CELValue) -> Expression { make(.literal(value)) }

  package mutating func identifier(_ name: String) -> Expression { make(.identifier(name)) }

  package mutating func list(_ elements: [Expression]) -> Expression {
    make(.list(elements.map { Expression.Element(value: $0, isOptional: false) }))
  }

  package mutating func call(_ function: String, on target: Expression? = nil, _ arguments: [Expression])
    -> Expression
  {
    make(.call(Expression.Call(function: function, target: target, arguments: arguments)))
  }

  /// `range.map(variable, transform)`, or `range.map(variable, filter, transform)`.
  package mutating func map(
    _ range: Expression, variables: [String], filter: Expression? = nil, transform: Expression
  ) -> Expression {
    let appended = call(Operator.add, [identifier(Self.accumulator), list([transform])])
    return fold(range, variables: variables, initial: list([]), filter: filter, step: appended)
  }

  /// Evaluates `body` with `name` bound to `value`.
  package mutating func bind(_ name: String, to value: Expression, in body: Expression) -> Expression {
    let loop = Expression.Comprehension(
      range: list([]), variable: "#unused", secondVariable: nil, accumulator: name, initial: value,
      condition: literal(.bool(false)), step: identifier(name), result: body)
    return make(.comprehension(loop))
  }

  /// A loop over `range` that takes `step` for each element that passes `filter`.
  mutating func fold(
    _ range: Expression, variables: [String], initial: Expression, condition: Expression? = nil,
    filter: Expression? = nil, step: Expression, result: Expression? = nil
  ) -> Expression {
    let step = filter.map { call(Operator.conditional, [$0, step, identifier(Self.accumulator)]) } ?? step
    let loop = Expression.Comprehension(
      range: range, variable: variables[0], secondVariable: variables.dropFirst().first,
      accumulator: Self.accumulator, initial: initial, condition: condition ?? literal(.bool(true)),
      step: step,
      result: result ?? identifier(Self.accumulator))
    return make(.comprehension(loop))
  }
}
