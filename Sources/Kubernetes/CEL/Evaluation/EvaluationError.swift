/// Why an evaluation has no value.
package indirect enum EvaluationError: Error, CustomStringConvertible {
  /// An error of the language, such as a missing key. `||`, `&&`, `all` and `exists` may absorb it.
  case failed(String)
  /// The evaluation exceeded `CostBudget.perCall`.
  case costLimit
  /// A function needs a result that takes I/O. The caller fetches it, puts it where the function looks (into the
  /// opaque value that it is called on, for example), and evaluates again. The budget is not charged.
  case needs(any Sendable)

  package static let noSuchOverload = EvaluationError.failed("no such overload")

  static func noSuchKey(_ key: CELValue) -> EvaluationError { .failed("no such key: \(key)") }

  package var description: String {
    switch self {
    case .failed(let message): message
    case .costLimit: "operation cancelled: actual cost limit exceeded"
    case .needs: "the expression needs a result that is not available here"
    }
  }
}
