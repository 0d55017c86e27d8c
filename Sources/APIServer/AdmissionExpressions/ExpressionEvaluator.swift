package import CEL
package import KubeAccess
internal import KubeCEL
internal import KubeObject

/// Why an expression of admission has no value.
package enum ExpressionError: Error, CustomStringConvertible {
  case compilation(String)
  case evaluation(source: String, String)
  /// The expressions so far have used up their common budget. No further one may run.
  case outOfBudget

  package var description: String {
    switch self {
    case .compilation(let message): "compilation error: \(message)"
    case .evaluation(let source, let message): "expression '\(source)' resulted in error: \(message)"
    case .outOfBudget:
      "validation failed due to running out of cost budget, no further validation rules will be run"
    }
  }
}

/// Evaluates expressions over one set of inputs, with one budget. It keeps the values of variables and the
/// authorizer's decisions from one expression to the next.
package struct ExpressionEvaluator {
  private let inputs: ExpressionInputs
  private let variables: PolicyVariables
  private let authorizer: any Authorizer
  private var budget: CostBudget
  private var activation: Activation
  private var results: [Result<CELValue, EvaluationError>?]
  private var decisions: AuthorizerVariables.Decisions = [:]

  package init(
    _ inputs: ExpressionInputs, variables: PolicyVariables = PolicyVariables(), authorizer: any Authorizer,
    budget: UInt64? = nil
  ) {
    self.inputs = inputs
    self.variables = variables
    self.authorizer = authorizer
    self.budget = CostBudget(perCall: KubeLimits.perCall, total: budget ?? KubeLimits.budget)
    results = Array(repeating: nil, count: variables.entries.count)
    activation = Activation(Array(repeating: nil, count: Input.allCases.count))
    self[.object] = CELValue(inputs.object ?? .null)
    self[.oldObject] = CELValue(inputs.oldObject ?? .null)
    self[.params] = CELValue(inputs.params ?? .null)
    self[.namespaceObject] = CELValue(inputs.namespace ?? .null)
  }

  private subscript(input: Input) -> CELValue? {
    get { activation.values[input.rawValue] }
    set { activation.values[input.rawValue] = newValue }
  }

  package mutating func renewBudget() { budget = CostBudget(perCall: budget.perCall, total: budget.total) }

  /// Runs the expression until it no longer asks for a variable or for a decision of the authorizer.
  package mutating func evaluate(_ expression: AdmissionExpression) async -> Result<CELValue, ExpressionError>
  {
    if let failure = expression.failure { return .failure(.compilation(failure.description)) }
    await RequestWork.offload()
    // The variables that are being evaluated. Each is needed by the one before it.
    var open: [Int] = []
    while !budget.isExceeded {
      let current = open.last.map { variables.entries[$0].expression } ?? expression
      let result = run(current, seeing: open.last ?? results.count)
      if case .failure(.needs(let need)) = result {
        if let missing = need as? VariableValues.Missing {
          open.append(missing.index)
          continue
        } else if let check = need as? AuthorizationCheck {
          await decide(check)
          continue
        }
      }
      if let index = open.popLast() {
        let (name, verb) = (variables.entries[index].name, current.failure == nil ? "evaluate" : "compile")
        results[index] = result.mapError {
          .failed("composited variable \"\(name)\" fails to \(verb): \($0)")
        }
      } else if !budget.isExceeded {
        return result.mapError { .evaluation(source: expression.source, $0.description) }
      }
    }
    return .failure(.outOfBudget)
  }

  /// - count: how many of the variables the expression sees.
  private mutating func run(_ expression: AdmissionExpression, seeing count: Int) -> Result<
    CELValue, EvaluationError
  > {
    if expression.usesRequest, self[.request] == nil { self[.request] = CELValue(inputs.request()) }
    if expression.usesAuthorizer {
      let request = inputs.attributes()
      let check = AuthorizationCheck(
        group: request.group, resource: request.resource, subresource: request.subresource,
        namespace: request.namespace, name: request.name)
      self[.authorizer] = AuthorizerVariables.authorizer(decisions: decisions)
      self[.requestResource] = AuthorizerVariables.resourceCheck(check, decisions: decisions)
    }
    if !results.isEmpty {
      self[.variables] = .opaque(VariableValues(variables: variables, results: results[..<count]))
    }
    // Otherwise the next result would copy the array that this value shares.
    defer { self[.variables] = nil }
    switch expression.program {
    case .failure(let failure): return .failure(.failed(failure.description))
    case .success(let program):
      do { return .success(try program.evaluate(activation, budget: &budget)) } catch {
        return .failure(error)
      }
    }
  }

  private mutating func decide(_ check: AuthorizationCheck) async {
    guard decisions[check] == nil else {
      // A variable holds a part of this check, and with it the decisions of its time.
      results = results.map { _ in nil }
      return
    }
    do {
      switch try await authorizer.authorize(RequestAttributes(check, requester: inputs.attributes().user)) {
      case .allow(let reason): decisions[check] = CheckDecision(isAllowed: true, reason: reason)
      case .deny(let reason), .noOpinion(let reason):
        decisions[check] = CheckDecision(isAllowed: false, reason: reason)
      }
    } catch {
      decisions[check] = CheckDecision(isAllowed: false, reason: "", error: error.message)
    }
  }
}

extension RequestAttributes {
  fileprivate init(_ check: AuthorizationCheck, requester: UserInfo) {
    let account = check.serviceAccount.map { namespace, name in
      UserInfo(
        name: "system:serviceaccount:\(namespace):\(name)",
        groups: ["system:serviceaccounts", "system:serviceaccounts:\(namespace)"])
    }
    self.init(
      user: account ?? requester, verb: check.verb, isResource: check.path == nil, path: check.path ?? "",
      group: check.group, version: check.path == nil ? "*" : "", resource: check.resource,
      subresource: check.subresource, namespace: check.namespace, name: check.name,
      // A selector only narrows a request, so one that does not parse is left out.
      fieldSelector: (try? FieldSelector.parse(check.fieldSelector)) ?? .everything)
    labelSelector = check.labelSelector
  }
}
