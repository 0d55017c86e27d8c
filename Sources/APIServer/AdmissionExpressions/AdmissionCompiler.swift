package import CEL
internal import KubeCEL

/// Compiles the expressions of one policy or webhook.
package struct AdmissionCompiler {
  /// What an expression is for, which decides its result type and what it may use.
  package enum Purpose {
    case condition, variable, message, auditAnnotation, applyConfiguration, jsonPatch

    /// Empty if any type will do.
    fileprivate var resultTypes: [CELType] {
      switch self {
      case .condition: [.bool]
      case .variable: []
      case .message: [.string]
      case .auditAnnotation: [.string, .null]
      case .applyConfiguration: [AdmissionTypes.openObject("Object")]
      case .jsonPatch: [.list(AdmissionTypes.jsonPatch)]
      }
    }
  }

  private static let patchEnvironment = KubeEnvironment.base.extended(
    functions: KubeEnvironment.jsonPatchFunctions, typeResolver: AdmissionTypes.patchType)

  private let objectType: CELType
  private let paramsType: CELType?
  private var variableFields: [ObjectType.Field] = []
  package private(set) var variables = PolicyVariables()

  /// Without `params`, that variable is not declared. Only type checking gives other types than `dyn`.
  package init(object: CELType = .dyn, params: CELType? = nil) {
    objectType = object
    paramsType = params
  }

  /// Compiles one of `spec.variables`, which later expressions can use.
  @discardableResult
  package mutating func addVariable(_ name: String, _ source: String) -> AdmissionExpression {
    let expression = compile(source, as: .variable)
    let type: CELType = (try? expression.program.get())?.resultType ?? .dyn
    variableFields.removeAll { $0.name == name }
    variableFields.append(ObjectType.Field(name, AdmissionTypes.variable(type)))
    variables.append(name, expression)
    return expression
  }

  package func compile(_ source: String, as purpose: Purpose) -> AdmissionExpression {
    let isPatch = purpose == .applyConfiguration || purpose == .jsonPatch
    // An input that is not available keeps its slot, under a name that no expression can mention.
    let inputs: [Environment.Variable] = Input.allCases.map { input in
      type(of: input, purpose).map { Environment.Variable(input.name, $0) } ?? Environment.Variable("", .dyn)
    }
    let environment = (isPatch ? Self.patchEnvironment : KubeEnvironment.base).extended(variables: inputs)
    do {
      let program = try environment.compile(source)
      let expected = purpose.resultTypes
      guard expected.isEmpty || expected.contains(program.resultType) else {
        return AdmissionExpression(
          source: source, program: .failure(.wrongType(program.resultType, expected: expected)))
      }
      return AdmissionExpression(source: source, program: .success(program))
    } catch {
      return AdmissionExpression(source: source, program: .failure(.invalid(error)))
    }
  }

  private func type(of input: Input, _ purpose: Purpose) -> CELType? {
    switch input {
    case .object, .oldObject: objectType
    case .params: paramsType
    case .request: AdmissionTypes.request
    case .namespaceObject: AdmissionTypes.namespace
    case .variables:
      variableFields.isEmpty && purpose != .variable
        ? nil : .object(ObjectType(VariableValues.typeName, fields: variableFields))
    case .authorizer: purpose == .message ? nil : AuthorizerVariables.authorizerType
    case .requestResource: purpose == .message ? nil : AuthorizerVariables.resourceCheckType
    }
  }
}
