package import CEL

/// The most that an evaluation of an expression can cost, as Kubernetes estimates it before it accepts the expression.
package enum CostEstimate {
  /// The largest size of the value at a path, or nil if it is unknown. The path is not empty. It begins with the name
  /// of a variable, unless the value is part of a computed one.
  package typealias SizeBound = (_ path: [String]) -> UInt64?

  /// The estimate for a CRD's rule, in which every variable has the type `root`.
  package static func maximum(of expression: CheckedExpression, root: DeclaredType) -> UInt64 {
    maximum(of: expression) { root.maxSize(at: $0.dropFirst()) }
  }

  package static func maximum(of expression: CheckedExpression, sizes: @escaping SizeBound) -> UInt64 {
    Estimator(expression, sizes: sizes).cost(of: expression.root)
  }
}

extension DeclaredType {
  /// The largest size of a part of a value of this type.
  package func maxSize(at path: ArraySlice<String>) -> UInt64? {
    var part: DeclaredType? = self
    for step in path {
      switch step {
      case "@items", "@values": part = part?.element
      case "@keys": part = part?.key
      default: part = part?.object?.field(step)?.type
      }
    }
    return part.map { UInt64(truncatingIfNeeded: $0.maxElements) }
  }
}
