internal import AdmissionExpressions
internal import CEL
internal import KubeAccess
internal import KubeCEL
internal import KubeObject

/// The validations and audit annotations of a validating admission policy (KEP-3488).
struct Validations: PolicyRules {
  struct Validation {
    let expression: AdmissionExpression
    let messageExpression: AdmissionExpression?
    /// The message if there is no `messageExpression`, or if that gives none.
    let message: String
    let reason: String
  }

  let validations: [Validation]
  let auditAnnotations: [(key: String, expression: AdmissionExpression)]

  init(spec: JSONValue, _ compiler: AdmissionCompiler) {
    validations = spec.array(at: "validations").map { json in
      let (source, messageSource) = (json.string(at: "expression"), json.string(at: "messageExpression"))
      let message = json.string(at: "message").withoutOuterSpace
      return Validation(
        expression: compiler.compile(source, as: .condition),
        messageExpression: messageSource.isEmpty ? nil : compiler.compile(messageSource, as: .message),
        message: message.isEmpty ? "failed expression: \(source.withoutOuterSpace)" : message,
        reason: json.optionalString(at: "reason") ?? "Invalid")
    }
    auditAnnotations = spec.array(at: "auditAnnotations").map {
      ($0.string(at: "key"), compiler.compile($0.string(at: "valueExpression"), as: .auditAnnotation))
    }
  }

  var expressions: [AdmissionExpression] {
    validations.map(\.expression) + validations.compactMap(\.messageExpression)
      + auditAnnotations.map(\.expression)
  }
}

/// The result of one invocation of a validating policy, before the binding's actions are applied.
struct Verdict {
  struct Failure {
    var index = 0
    let message: String
    var reason = "Invalid"
    /// Nil if the validation is false. Otherwise it could not be evaluated, and the failure policy decides.
    var error: PolicyMetrics.ErrorType?
  }

  var failures: [Failure] = []
  var annotations: [(key: String, value: String)] = []
  /// These deny the request whatever the binding's actions are.
  var annotationErrors: [ExpressionError] = []
}

extension Verdict.Failure {
  fileprivate init(_ error: ExpressionError, index: Int = 0, prefix: String = "") {
    self.init(index: index, message: prefix + error.description, error: PolicyMetrics.ErrorType(error))
  }
}

extension AdmissionPolicy<Validations> {
  private static var maxAnnotationBytes: Int { 10 * 1024 }

  func verdict(_ inputs: ExpressionInputs, authorizer: any Authorizer) async -> Verdict {
    switch conditions.isEmpty ? .matches : await conditions.evaluate(inputs, authorizer: authorizer) {
    case .matches: break
    case .excluded: return Verdict()
    case .failed(let message): return Verdict(failures: [Verdict.Failure(message: message, error: .invalid)])
    }
    var verdict = Verdict()
    var evaluator = ExpressionEvaluator(inputs, variables: variables, authorizer: authorizer)
    for index in rules.validations.indices {
      switch await evaluator.evaluate(rules.validations[index].expression) {
      case .success(.bool(true)): break
      case .success: verdict.failures.append(await failure(of: index, &evaluator))
      case .failure(.outOfBudget): return Verdict(failures: [Verdict.Failure(.outOfBudget)])
      case .failure(let error): verdict.failures.append(Verdict.Failure(error, index: index))
      }
    }
    evaluator.renewBudget()
    for (key, expression) in rules.auditAnnotations {
      switch await evaluator.evaluate(expression) {
      case .success(let value):
        guard let text = value.string?.withoutOuterSpace, !text.isEmpty else { continue }
        verdict.annotations.append(
          (key, String(decoding: text.utf8.prefix(Self.maxAnnotationBytes), as: UTF8.self)))
      case .failure(.outOfBudget): return Verdict(failures: [Verdict.Failure(.outOfBudget)])
      case .failure(let error): verdict.annotationErrors.append(error)
      }
    }
    return verdict
  }

  /// Describes a validation that is false.
  private func failure(of index: Int, _ evaluator: inout ExpressionEvaluator) async -> Verdict.Failure {
    let validation = rules.validations[index]
    var message = validation.message
    if let expression = validation.messageExpression {
      switch await evaluator.evaluate(expression) {
      case .success(let value):
        let text = value.string?.withoutOuterSpace ?? ""
        if (1...KubeLimits.messageBytes).contains(text.utf8.count), !text.utf8.contains(0x0A) {
          message = text
        }
      case .failure(.outOfBudget):
        return Verdict.Failure(.outOfBudget, index: index, prefix: "failed messageExpression: ")
      case .failure: break
      }
    }
    return Verdict.Failure(index: index, message: message, reason: validation.reason)
  }
}
