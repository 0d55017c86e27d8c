/// Counts the steps of an evaluation that cel-go's costs leave out, such as those of `+` and `==` on lists. Without it,
/// an expression that doubles a list thirty times would be within its budget. A step allocates about 10 bytes at most.
final class Work {
  /// The steps for copying an element of a list.
  static let perElement = 4

  private var remaining = 20_000_000

  @inline(__always)
  func add(_ steps: Int) throws(EvaluationError) {
    remaining -= min(steps, remaining + 1)
    if remaining < 0 { throw .costLimit }
  }

  /// Counts one pass over a string or bytes.
  func add(reading value: CELValue) throws(EvaluationError) {
    switch value {
    case .string(let text): try add(text.utf8.count / 10)
    case .bytes(let bytes): try add(bytes.count / 10)
    default: break
    }
  }
}
