internal import KubeObject
internal import Regex

/// Counts the steps of an evaluation that cel-go's costs leave out, such as those of `+` and `==` on lists. Without it,
/// an expression that doubles a list thirty times would be within its budget. A step allocates about 10 bytes at most.
final class Work {
  /// The steps for copying an element of a list.
  static let perElement = 4

  /// The steps that are allowed for each unit of Kubernetes' cost limits.
  static let perCost = 20
  static let limit = 1_000_000 * perCost
  private static let maxPatterns = 32

  private var remaining = Work.limit
  /// The patterns that were compiled at run time. A loop mostly uses the same few again.
  private var patterns: [ExactText: RegularExpression] = [:]

  var done: Int { Self.limit - remaining }

  @inline(__always)
  func add(_ steps: Int) throws(EvaluationError) {
    remaining -= min(steps, remaining + 1)
    if remaining < 0 { throw .costLimit }
  }

  /// Counts one pass over a string, bytes, or a value that was parsed from a string.
  func add(reading value: CELValue) throws(EvaluationError) {
    switch value {
    case .string(let text): try add(text.utf8.count / 10)
    case .bytes(let bytes): try add(bytes.count / 10)
    case .opaque(let value): try add(value.byteCount / 10)
    default: break
    }
  }

  func pattern(_ text: String, errorPrefix: String) throws(EvaluationError) -> RegularExpression {
    if let known = patterns[ExactText(text)] { return known }
    try add(RegularExpression.compileWork(text))
    let pattern: RegularExpression
    do { pattern = try RegularExpression(text) } catch { throw .failed(errorPrefix + error.message) }
    if patterns.count == Self.maxPatterns { patterns.removeAll() }
    patterns[ExactText(text)] = pattern
    return pattern
  }
}
