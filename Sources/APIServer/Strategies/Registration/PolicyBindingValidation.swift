internal import KubeObject
internal import ValidationCore

/// Validates the bindings of admission policies, and the `MatchResources` that they share with policies.
enum PolicyBindingValidation {
  static func check(_ binding: JSONValue, mutating: Bool, _ errors: inout FieldErrors) {
    let (spec, path) = (binding.value(at: "spec"), FieldPath("spec"))
    let policy = spec.string(at: "policyName")
    if policy.isEmpty {
      errors.required(path.child("policyName"), "")
    } else {
      Checks.subdomain(policy, path.child("policyName"), &errors)
    }
    if let reference = spec.optionalValue(at: "paramRef") {
      check(paramRef: reference, path.child("paramRef"), &errors)
    }
    if let match = spec.optionalValue(at: "matchResources") {
      check(match: match, mutating: mutating, path.child("matchResources"), &errors)
    }
    if !mutating {
      check(actions: spec.strings(at: "validationActions"), path.child("validationActions"), &errors)
    }
  }

  private static func check(paramRef: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let name = paramRef.string(at: "name")
    Checks.messages(NameRules.pathSegment(name), of: name, path.child("name"), &errors)
    if let selector = paramRef.optionalValue(at: "selector") {
      let exclusive = "name and selector are mutually exclusive"
      if !name.isEmpty { errors.forbidden(path.child("name"), exclusive) }
      Checks.labelSelector(selector, path.child("selector"), &errors)
      if !name.isEmpty { errors.forbidden(path.child("selector"), exclusive) }
    } else if name.isEmpty {
      errors.required(path, "one of name or selector must be specified")
    }
    let field = "parameterNotFoundAction"
    Checks.requiredOneOf(paramRef.string(at: field), ["Deny", "Allow"], path.child(field), &errors)
  }

  private static func check(actions: [String], _ path: FieldPath, _ errors: inout FieldErrors) {
    if actions.isEmpty { errors.required(path, "at least one validation action is required") }
    var seen: Set<String> = []
    for (index, action) in actions.enumerated() {
      Checks.oneOf(action, ["Audit", "Deny", "Warn"], path.index(index), &errors)
      if !seen.insert(action).inserted { errors.duplicate(path.index(index), .string(action)) }
    }
    if seen.isSuperset(of: ["Deny", "Warn"]) {
      errors.invalid(
        path, .strings(actions),
        "must not contain both Deny and Warn (repeating the same validation failure information in the API "
          + "response and headers serves no purpose)")
    }
  }

  static func check(match: JSONValue, mutating: Bool, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.oneOf(
      match.string(at: "matchPolicy"), ["Equivalent", "Exact"], path.child("matchPolicy"), &errors)
    for field in ["namespaceSelector", "objectSelector"] {
      Checks.labelSelector(match.value(at: field), path.child(field), &errors)
    }
    for field in ["resourceRules", "excludeResourceRules"] {
      for (index, rule) in match.array(at: field).enumerated() {
        let path = path.child(field).index(index)
        var names: Set<ExactText> = []
        for (index, name) in rule.strings(at: "resourceNames").enumerated() {
          let path = path.child("resourceNames").index(index)
          Checks.messages(NameRules.pathSegment(name), of: name, path, &errors)
          if !names.insert(ExactText(name)).inserted { errors.duplicate(path, .string(name)) }
        }
        WebhookValidation.check(rule: rule, path, &errors)
      }
    }
    guard mutating else { return }
    for operation in match.array(at: "resourceRules").flatMap({ $0.strings(at: "operations") }) {
      Checks.oneOf(
        operation, ["*", "CONNECT", "CREATE", "UPDATE"], path.child("resourceRules", "operations"), &errors)
    }
  }
}
