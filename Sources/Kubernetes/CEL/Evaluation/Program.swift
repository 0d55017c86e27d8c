/// A compiled expression.
package struct Program: Sendable {
  package let checked: CheckedExpression

  package var resultType: CELType { checked.resultType }

  /// Evaluates the expression, and charges its cost to `budget`, also if it fails.
  package func evaluate(_ activation: Activation, budget: inout CostBudget) throws(EvaluationError)
    -> CELValue
  {
    throw .failed("the evaluator is not available")
  }
}
