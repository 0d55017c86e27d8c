/// A tree with the type of each node. Qualified names are resolved: `a.b` is one identifier if that is the name of a
/// variable or type, and `sets.contains(x, y)` is a call without a target.
package struct CheckedExpression: Sendable {
  package let root: Expression
  /// These two are indexed by `Expression.id`.
  let types: [CELType]
  let overloads: [[Overload]]
  /// The names of the environment's variables that the expression mentions.
  package let usedVariables: Set<String>

  package var resultType: CELType { type(of: root) }

  package func type(of expression: Expression) -> CELType { types[expression.id] }

  /// The overloads that fit a call. There may be several if an argument is `dyn`.
  package func overloads(of call: Expression) -> [Overload] { overloads[call.id] }
}
