internal import CEL

/// The compiled `spec.variables` of a policy.
///
/// Invariant: an expression sees only the variables before it, so they have no cycle.
package struct PolicyVariables: Sendable {
  private(set) var entries: [(name: String, expression: AdmissionExpression)] = []
  private var indices: [String: [Int]] = [:]

  package init() {}

  package var usesNamespace: Bool { entries.contains(where: \.expression.usesNamespace) }

  mutating func append(_ name: String, _ expression: AdmissionExpression) {
    indices[name, default: []].append(entries.count)
    entries.append((name, expression))
  }

  func index(of name: String, before end: Int) -> Int? { indices[name]?.last { $0 < end } }
}

/// The value of `variables`. A variable is evaluated when it is first read. That read aborts the expression, which
/// is then run again, so a long chain of variables takes no stack.
struct VariableValues: OpaqueValue {
  struct Missing: Sendable {
    let index: Int
  }

  static let typeName = "kubernetes.variables"

  let variables: PolicyVariables
  /// One for each variable that the expression sees.
  let results: ArraySlice<Result<CELValue, EvaluationError>?>

  var typeName: String { Self.typeName }

  func field(_ name: String) throws(EvaluationError) -> CELValue? {
    guard let index = variables.index(of: name, before: results.endIndex) else { return nil }
    guard let result = results[index] else { throw .needs(Missing(index: index)) }
    return try result.get()
  }
}
