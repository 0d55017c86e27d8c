/// A step of a program. Each charges the cost that cel-go's tracker gives to its counterpart. One that has no cost
/// counts as work, or a loop over a long chain of them would have no limit.
protocol Node: AnyObject, Sendable {
  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue
  /// Evaluates a condition. Nodes that compute a Bool implement it, which saves wrapping the result.
  func test(_ frame: inout Frame) throws(EvaluationError) -> Bool
}

extension Node {
  func test(_ frame: inout Frame) throws(EvaluationError) -> Bool {
    guard case .bool(let result) = try evaluate(&frame) else { throw .noSuchOverload }
    return result
  }

  /// Keeps the first error of the language in `failure` and returns null for it, so that the caller can go on.
  @inline(__always)
  func evaluate(_ frame: inout Frame, deferring failure: inout EvaluationError?) throws(EvaluationError)
    -> CELValue
  {
    do {
      return try evaluate(&frame)
    } catch {
      try error.defer(to: &failure)
      return .null
    }
  }
}

extension EvaluationError {
  /// Keeps the first error of the language in `failure`, and throws the errors that end an evaluation.
  func `defer`(to failure: inout EvaluationError?) throws(EvaluationError) {
    guard case .failed = self else { throw self }
    if failure == nil { failure = self }
  }
}

/// The state of one evaluation.
struct Frame {
  private var activation: Activation
  /// The variables of comprehensions.
  var locals: [CELValue]
  let work = Work()
  private(set) var cost: UInt64 = 0
  private let limit: UInt64

  init(_ activation: Activation = Activation(), localCount: Int = 0, limit: UInt64 = .max) {
    self.activation = activation
    self.limit = limit
    locals = localCount == 0 ? [] : Array(repeating: .null, count: localCount)
  }

  @inline(__always)
  mutating func charge(_ amount: UInt64) throws(EvaluationError) {
    let (sum, overflows) = cost.addingReportingOverflow(amount)
    cost = overflows ? .max : sum
    if cost > limit { throw .costLimit }
  }

  mutating func variable(_ slot: Int) throws(EvaluationError) -> CELValue? {
    if slot < activation.values.count, let value = activation.values[slot] { return value }
    guard let value = try activation.resolve?(slot) else { return nil }
    while activation.values.count <= slot { activation.values.append(nil) }
    activation.values[slot] = value
    return value
  }
}

final class Constant: Node {
  let value: CELValue

  init(_ value: CELValue) { self.value = value }

  func evaluate(_ frame: inout Frame) -> CELValue { value }
}
