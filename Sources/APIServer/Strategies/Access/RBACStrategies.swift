internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Roles, their bindings, and service accounts.
enum RBACStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: group, kind: "Role"): role,
    GroupKind(group: group, kind: "ClusterRole"): clusterRole,
    GroupKind(group: group, kind: "RoleBinding"): binding(namespaced: true),
    GroupKind(group: group, kind: "ClusterRoleBinding"): binding(namespaced: false),
    GroupKind(group: "", kind: "ServiceAccount"): serviceAccount,
  ]
  private static let group = "rbac.authorization.k8s.io"

  private static let role = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = true
    rules.validateBoth { checkRules($0, namespaced: true, &$1) }
  }

  private static let clusterRole = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = true
    rules.validateBoth { role, errors in
      checkRules(role, namespaced: false, &errors)
      checkAggregation(role, &errors)
    }
  }

  private static func binding(namespaced: Bool) -> Strategy {
    Strategy.made { rules in
      rules.nameRule = .pathSegment
      rules.allowsCreateOnUpdate = true
      rules.allowsUnconditionalUpdate = true
      rules.defaults = { fillBinding(&$0) }
      rules.validate = { binding, errors, _ in checkBinding(binding, namespaced: namespaced, &errors) }
      rules.validateUpdate = { new, old, errors, _ in
        checkBinding(new, namespaced: namespaced, &errors)
        if !JSONValue.areEquivalent(new["roleRef"], old["roleRef"]) {
          errors.invalid(FieldPath("roleRef"), new.value(at: "roleRef"), "cannot change roleRef")
        }
      }
    }
  }

  private static let serviceAccount = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.prepareForCreate = { account, _ in cleanSecrets(&account) }
    rules.prepareForUpdate = { new, _, _ in cleanSecrets(&new) }
  }

  /// Of a reference to a secret, only its name says anything.
  private static func cleanSecrets(_ account: inout JSONValue) {
    account.updateEach("secrets") { secret in secret = ["name": .string(secret.string(at: "name"))] }
  }

  private static func fillBinding(_ binding: inout JSONValue) {
    binding.updateIfPresent("roleRef") { $0.setDefaultIfEmpty("apiGroup", group) }
    binding.updateEach("subjects") { subject in
      if ["User", "Group"].contains(subject.string(at: "kind")) {
        subject.setDefaultIfEmpty("apiGroup", group)
      }
    }
  }

  private static func checkRules(_ role: JSONValue, namespaced: Bool, _ errors: inout FieldErrors) {
    for (index, rule) in role.array(at: "rules").enumerated() {
      check(rule: rule, namespaced: namespaced, FieldPath("rules").index(index), &errors)
    }
  }

  static func check(
    rule: JSONValue, namespaced: Bool, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    if rule.isEmpty(at: "verbs") {
      errors.required(path.child("verbs"), "verbs must contain at least one value")
    }
    if !rule.isEmpty(at: "nonResourceURLs") {
      let urls = path.child("nonResourceURLs")
      if namespaced {
        errors.invalid(
          urls, rule.value(at: "nonResourceURLs"), "namespaced rules cannot apply to non-resource URLs")
      }
      if ["apiGroups", "resources", "resourceNames"].contains(where: { !rule.isEmpty(at: $0) }) {
        errors.invalid(
          urls, rule.value(at: "nonResourceURLs"),
          "rules cannot apply to both regular resources and non-resource URLs")
      }
      return
    }
    if rule.isEmpty(at: "apiGroups") {
      errors.required(path.child("apiGroups"), "resource rules must supply at least one api group")
    }
    if rule.isEmpty(at: "resources") {
      errors.required(path.child("resources"), "resource rules must supply at least one resource")
    }
  }

  private static func checkAggregation(_ role: JSONValue, _ errors: inout FieldErrors) {
    guard let rule = role.optionalValue(at: "aggregationRule") else { return }
    let path = FieldPath("aggregationRule").child("clusterRoleSelectors")
    let selectors = rule.array(at: "clusterRoleSelectors")
    if selectors.isEmpty {
      errors.required(path, "at least one clusterRoleSelector required if aggregationRule is non-nil")
    }
    for (index, selector) in selectors.enumerated() {
      Checks.labelSelector(selector, path.index(index), &errors)
    }
  }

  private static func checkBinding(_ binding: JSONValue, namespaced: Bool, _ errors: inout FieldErrors) {
    let path = FieldPath("roleRef")
    let reference = binding.value(at: "roleRef")
    let kinds = namespaced ? ["Role", "ClusterRole"] : ["ClusterRole"]
    Checks.oneOf(reference.string(at: "apiGroup"), [group], path.child("apiGroup"), &errors)
    Checks.oneOf(reference.string(at: "kind"), kinds, path.child("kind"), &errors)
    let name = reference.string(at: "name")
    if name.isEmpty {
      errors.required(path.child("name"), "")
    } else {
      Checks.messages(NameRules.pathSegment(name), of: name, path.child("name"), &errors)
    }
    for (index, subject) in binding.array(at: "subjects").enumerated() {
      check(subject: subject, namespaced: namespaced, FieldPath("subjects").index(index), &errors)
    }
  }

  private static func check(
    subject: JSONValue, namespaced: Bool, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let name = subject.string(at: "name")
    let apiGroup = subject.string(at: "apiGroup")
    if name.isEmpty { errors.required(path.child("name"), "") }
    switch subject.string(at: "kind") {
    case "ServiceAccount":
      if !name.isEmpty { Checks.subdomain(name, path.child("name"), &errors) }
      Checks.oneOf(apiGroup, [""], path.child("apiGroup"), &errors)
      if !namespaced && subject.string(at: "namespace").isEmpty {
        errors.required(path.child("namespace"), "")
      }
    case "User", "Group":
      Checks.oneOf(apiGroup, [group], path.child("apiGroup"), &errors)
    default:
      errors.notSupported(
        path.child("kind"), .string(subject.string(at: "kind")), ["ServiceAccount", "User", "Group"])
    }
  }
}
