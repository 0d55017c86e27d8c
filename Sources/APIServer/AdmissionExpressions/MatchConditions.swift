internal import CEL
package import KubeAccess
internal import KubeCEL
package import KubeObject
package import ValidationCore

/// The `matchConditions` of a webhook or a policy (KEP-3716).
package struct MatchConditions: Sendable {
  package enum Outcome: Sendable, Equatable {
    case matches
    /// The condition of this name is false. That counts even if another one fails.
    case excluded(condition: String)
    /// No condition is false, and some failed. The caller applies its failure policy.
    case failed(String)
  }

  private static let maxCount = 64

  private let conditions: [(name: String, expression: AdmissionExpression)]

  package init(_ list: [JSONValue], hasParams: Bool = false) {
    let compiler = AdmissionCompiler(params: hasParams ? .dyn : nil)
    conditions = list.map {
      ($0.string(at: "name"), compiler.compile($0.string(at: "expression"), as: .condition))
    }
  }

  package var isEmpty: Bool { conditions.isEmpty }

  package func evaluate(_ inputs: ExpressionInputs, authorizer: any Authorizer) async -> Outcome {
    var inputs = inputs
    // Kubernetes declares `namespaceObject` for match conditions, and leaves it null.
    inputs.namespace = nil
    var evaluator = ExpressionEvaluator(
      inputs, authorizer: authorizer, budget: KubeLimits.matchConditionsBudget)
    var errors: [String] = []
    for (name, expression) in conditions {
      switch await evaluator.evaluate(expression) {
      case .success(let value): if value.bool == false { return .excluded(condition: name) }
      case .failure(.outOfBudget): return .failed(ExpressionError.outOfBudget.description)
      case .failure(let error): if !errors.contains(error.description) { errors.append(error.description) }
      }
    }
    guard let first = errors.first else { return .matches }
    return .failed(errors.count == 1 ? first : "[\(errors.joined(separator: ", "))]")
  }

  package static func validate(
    _ list: [JSONValue], hasParams: Bool = false, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    guard list.count <= maxCount else { return errors.tooMany(path, list.count, maxCount) }
    let compiler = AdmissionCompiler(params: hasParams ? .dyn : nil)
    var names: Set<ExactText> = []
    for (index, condition) in list.enumerated() {
      let (name, source) = (
        condition.string(at: "name"), condition.string(at: "expression").withoutOuterSpace
      )
      let (namePath, sourcePath) = (path.index(index).child("name"), path.index(index).child("expression"))
      if source.isEmpty {
        errors.required(sourcePath, "")
      } else {
        compiler.compile(source, as: .condition).validate(sourcePath, &errors)
      }
      guard !name.isEmpty else {
        errors.required(namePath, "")
        continue
      }
      Checks.qualifiedName(name, namePath, &errors)
      if !names.insert(ExactText(name)).inserted { errors.duplicate(namePath, .string(name)) }
    }
  }
}

extension AdmissionExpression {
  /// Reports why the expression does not compile, if it does not.
  package func validate(_ path: FieldPath, _ errors: inout FieldErrors) {
    if let failure { errors.invalid(path, .string(source), failure.description) }
  }
}
