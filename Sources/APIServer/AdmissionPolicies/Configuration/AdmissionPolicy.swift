internal import Admission
internal import AdmissionExpressions
internal import CEL
internal import KubeObject
internal import KubeSchema

/// What a policy does with a request that it matches: validations or mutations.
protocol PolicyRules: Sendable {
  init(spec: JSONValue, _ compiler: AdmissionCompiler)
  var expressions: [AdmissionExpression] { get }
}

/// A compiled validating or mutating admission policy.
final class AdmissionPolicy<Rules: PolicyRules>: Sendable {
  let name: String
  let spec: JSONValue
  let constraints: MatchResources
  let paramKind: GroupVersionKind?
  let ignoresFailures: Bool
  let conditions: MatchConditions
  let variables: PolicyVariables
  let rules: Rules
  /// The Namespace object is read only for a policy that mentions it.
  let usesNamespace: Bool

  init(name: String, spec: JSONValue) {
    self.name = name
    self.spec = spec
    constraints = MatchResources(spec.value(at: "matchConstraints"))
    paramKind = GroupVersionKind(paramKindOf: spec)
    ignoresFailures = spec.string(at: "failurePolicy") == "Ignore"
    conditions = MatchConditions(spec.array(at: "matchConditions"), hasParams: paramKind != nil)
    let compiler = AdmissionCompiler(spec: spec, object: .dyn, params: .dyn)
    variables = compiler.variables
    rules = Rules(spec: spec, compiler)
    usesNamespace = variables.usesNamespace || rules.expressions.contains(where: \.usesNamespace)
  }
}

extension AdmissionCompiler {
  /// Returns a compiler that knows the policy's variables, and `params` if the policy has a `paramKind`.
  init(spec: JSONValue, object: CELType, params: CELType) {
    self.init(object: object, params: spec.hasValue(at: "paramKind") ? params : nil)
    for variable in spec.array(at: "variables") {
      addVariable(variable.string(at: "name"), variable.string(at: "expression"))
    }
  }
}

extension GroupVersionKind {
  init?(paramKindOf spec: JSONValue) {
    guard let kind = spec.optionalValue(at: "paramKind") else { return nil }
    self.init(apiVersion: kind.string(at: "apiVersion"), kind: kind.string(at: "kind"))
  }
}
