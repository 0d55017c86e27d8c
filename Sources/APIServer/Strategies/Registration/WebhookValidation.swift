internal import AdmissionExpressions
internal import KubeObject
internal import ValidationCore

/// Webhook configurations, and the rules by which webhooks and policies choose requests.
enum WebhookValidation {
  private static let operations = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]

  static func fillDefaults(_ object: inout JSONValue, mutating: Bool) {
    object.updateEach("webhooks") { webhook in
      webhook.setDefault("failurePolicy", "Fail")
      webhook.setDefault("timeoutSeconds", 10)
      if mutating { webhook.setDefault("reinvocationPolicy", "Never") }
      webhook.updateIfPresent("clientConfig") { config in
        config.updateIfPresent("service") { $0.setDefault("port", 443) }
      }
      webhook.updateEach("rules") { $0.setDefault("scope", "*") }
      fillMatch(&webhook)
    }
  }

  static func fillMatch(_ match: inout JSONValue) {
    match.setDefault("matchPolicy", "Equivalent")
    match.setDefault("namespaceSelector", [:])
    match.setDefault("objectSelector", [:])
    for list in ["resourceRules", "excludeResourceRules"] {
      match.updateEach(list) { $0.setDefault("scope", "*") }
    }
  }

  /// An update may keep what older versions of the API allowed, such as side effects or a repeated name, so that
  /// the CA bundle of such a configuration can still be renewed.
  static func check(_ new: JSONValue, old: JSONValue, mutating: Bool, _ errors: inout FieldErrors) {
    var (found, known) = (FieldErrors(), FieldErrors())
    check(new, mutating: mutating, &found)
    if !found.isEmpty { check(old, mutating: mutating, &known) }
    let tolerated = Set(known.errors.map(\.description))
    for error in found.errors where !tolerated.contains(error.description) { errors.add(error) }
  }

  static func check(_ object: JSONValue, mutating: Bool, _ errors: inout FieldErrors) {
    var names: Set<ExactText> = []
    for (index, webhook) in object.array(at: "webhooks").enumerated() {
      let path = FieldPath("webhooks").index(index)
      let name = webhook.string(at: "name")
      check(webhook, mutating: mutating, path, &errors)
      checkVersions(webhook, path.child("admissionReviewVersions"), &errors)
      if !name.isEmpty, !names.insert(ExactText(name)).inserted {
        errors.duplicate(path.child("name"), .string(name))
      }
    }
  }

  private static func check(
    _ webhook: JSONValue, mutating: Bool, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    checkName(webhook.string(at: "name"), path.child("name"), &errors)
    for (index, rule) in webhook.array(at: "rules").enumerated() {
      check(rule: rule, path.child("rules").index(index), &errors)
    }
    func optional(_ field: String, _ allowed: [String]) {
      guard let value = webhook.optionalString(at: field) else { return }
      Checks.oneOf(value, allowed, path.child(field), &errors)
    }
    optional("failurePolicy", ["Fail", "Ignore"])
    optional("matchPolicy", ["Equivalent", "Exact"])
    if let effects = webhook.optionalString(at: "sideEffects") {
      Checks.oneOf(effects, ["None", "NoneOnDryRun"], path.child("sideEffects"), &errors)
    } else {
      errors.required(path.child("sideEffects"), "must specify one of None, NoneOnDryRun")
    }
    if let seconds = webhook.optionalInt64(at: "timeoutSeconds"), !(1...30).contains(seconds) {
      errors.invalid(
        path.child("timeoutSeconds"), .integer(seconds),
        "the timeout value must be between 1 and 30 seconds")
    }
    for field in ["namespaceSelector", "objectSelector"] {
      guard let selector = webhook.optionalValue(at: field) else { continue }
      Checks.labelSelector(selector, path.child(field), &errors)
    }
    Checks.webhookClientConfig(webhook.value(at: "clientConfig"), path.child("clientConfig"), &errors)
    if mutating { optional("reinvocationPolicy", ["IfNeeded", "Never"]) }
    MatchConditions.validate(webhook.array(at: "matchConditions"), path.child("matchConditions"), &errors)
  }

  private static func checkName(_ name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if name.isEmpty {
      errors.required(path, "")
      return
    }
    Checks.subdomain(name, path, &errors)
    if name.split(separator: ".").count < 3 {
      errors.invalid(path, .string(name), "should be a domain with at least three segments separated by dots")
    }
  }

  private static func checkVersions(_ webhook: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let versions = webhook.strings(at: "admissionReviewVersions")
    if versions.isEmpty {
      errors.required(path, "must specify one of v1, v1beta1")
      return
    }
    var seen: Set<ExactText> = []
    for (index, version) in versions.enumerated() {
      if !seen.insert(ExactText(version)).inserted {
        errors.invalid(path.index(index), .string(version), "duplicate version")
        continue
      }
      Checks.messages(NameRules.dns1035Label(version), of: version, path.index(index), &errors)
    }
    if !versions.contains("v1") && !versions.contains("v1beta1") {
      errors.invalid(
        path, webhook.value(at: "admissionReviewVersions"), "must include at least one of v1, v1beta1")
    }
  }

  static func check(rule: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let wanted = rule.strings(at: "operations")
    let list = path.child("operations")
    if wanted.isEmpty { errors.required(list, "") }
    if wanted.count > 1 && wanted.contains("*") {
      errors.invalid(
        list, rule.value(at: "operations"), "if '*' is present, must not specify other operations")
    }
    for (index, operation) in wanted.enumerated() {
      Checks.oneOf(operation, operations, list.index(index), &errors)
    }
    for field in ["apiGroups", "apiVersions"] {
      let values = rule.strings(at: field)
      if values.isEmpty { errors.required(path.child(field), "") }
      if values.count > 1 && values.contains("*") {
        let what = field == "apiGroups" ? "API groups" : "API versions"
        errors.invalid(
          path.child(field), rule.value(at: field), "if '*' is present, must not specify other \(what)")
      }
      for (index, value) in values.enumerated() where value.isEmpty && field == "apiVersions" {
        errors.required(path.child(field).index(index), "")
      }
    }
    checkResources(rule.strings(at: "resources"), path.child("resources"), &errors)
    if let scope = rule.optionalString(at: "scope") {
      Checks.oneOf(scope, ["*", "Cluster", "Namespaced"], path.child("scope"), &errors)
    }
  }

  /// Resources, or resources/subresources; a star says all, and then nothing else may be said beside it.
  private static func checkResources(_ resources: [String], _ list: FieldPath, _ errors: inout FieldErrors) {
    if resources.isEmpty { errors.required(list, "") }
    if resources.count > 1 && resources.contains("*/*") {
      errors.invalid(
        list, .array(resources.map { .string($0) }), "if '*/*' is present, must not specify other resources")
    }
    // Kubernetes looks at the last plain resource only, so it accepts ["pods", "*"].
    if resources.contains("*"), resources.last(where: { !$0.isEmpty && !$0.contains("/") }) != "*" {
      errors.invalid(
        list, .strings(resources), "if '*' is present, must not specify other resources without subresources")
    }
    var everySubresource: Set<ExactText> = []
    var everyResource: Set<ExactText> = []
    for (index, text) in resources.enumerated() {
      let path = list.index(index)
      if text.isEmpty {
        errors.required(path, "")
        continue
      }
      let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map {
        String($0)
      }
      guard parts.count == 2 else { continue }
      if everySubresource.contains(ExactText(parts[0])) {
        errors.invalid(path, .string(text), "if '\(parts[0])/*' is present, must not specify \(text)")
      }
      if everyResource.contains(ExactText(parts[1])) {
        errors.invalid(path, .string(text), "if '*/\(parts[1])' is present, must not specify \(text)")
      }
      if parts[0] == "*" { everyResource.insert(ExactText(parts[1])) }
      if parts[1] == "*" { everySubresource.insert(ExactText(parts[0])) }
    }
  }
}
