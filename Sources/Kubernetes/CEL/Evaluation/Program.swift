/// A compiled expression.
package struct Program: Sendable {
  package let checked: CheckedExpression
  let root: any Node
  let localCount: Int

  package var resultType: CELType { checked.resultType }

  /// Evaluates the expression, and charges its cost to `budget`, also if it fails.
  package func evaluate(_ activation: Activation, budget: inout CostBudget) throws(EvaluationError)
    -> CELValue
  {
    var frame = Frame(activation, localCount: localCount, limit: budget.perCall)
    defer { budget.work += frame.work.done }
    do {
      let value = try root.evaluate(&frame)
      budget.charge(frame.cost)
      return value
    } catch {
      if case .needs = error { throw error }
      budget.charge(frame.cost)
      throw error
    }
  }
}
