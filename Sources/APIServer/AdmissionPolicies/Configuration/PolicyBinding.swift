internal import Admission
internal import KubeObject

/// A binding of a validating or a mutating admission policy.
final class PolicyBinding: Sendable {
  enum Action: String, Sendable {
    case deny = "Deny"
    case warn = "Warn"
    case audit = "Audit"
  }

  let name: String
  let policyName: String
  /// Without it, the binding applies wherever its policy does.
  let match: MatchResources?
  let paramRef: ParameterReference?
  /// Empty for a mutating policy.
  let actions: [Action]

  init(name: String, spec: JSONValue) {
    self.name = name
    policyName = spec.string(at: "policyName")
    match = spec.optionalValue(at: "matchResources").map { MatchResources($0) }
    paramRef = spec.optionalValue(at: "paramRef").map(ParameterReference.init)
    actions = spec.strings(at: "validationActions").compactMap(Action.init)
  }
}
