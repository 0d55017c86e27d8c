/// The values of the variables for one evaluation. A variable's slot is its index in `Environment.variables`.
package struct Activation {
  package typealias Resolver = (_ slot: Int) throws(EvaluationError) -> CELValue?

  package var values: [CELValue?]
  /// Is called for a slot that has no value, at most once in an evaluation and only if the variable is read.
  package var resolve: Resolver?

  package init(_ values: [CELValue?] = [], resolve: Resolver? = nil) {
    self.values = values
    self.resolve = resolve
  }
}
