internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// FlowSchema and PriorityLevelConfiguration (KEP-1040).
enum FlowControlStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: group, kind: "FlowSchema"): flowSchema,
    GroupKind(group: group, kind: "PriorityLevelConfiguration"): priorityLevel,
  ]
  private static let group = "flowcontrol.apiserver.k8s.io"
  private static let spec = FieldPath("spec")

  private static let flowSchema = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in
        if spec.int64(at: "matchingPrecedence") == 0 { spec["matchingPrecedence"] = 1000 }
      }
    }
    validateSpec(&rules, checkSchema)
  }

  private static let priorityLevel = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in
        spec.updateIfPresent("exempt") { exempt in
          exempt.setDefault("nominalConcurrencyShares", 0)
          exempt.setDefault("lendablePercent", 0)
        }
        spec.updateIfPresent("limited") { limited in
          limited.setDefault("nominalConcurrencyShares", 30)
          limited.setDefault("lendablePercent", 0)
          limited.updateIfPresent("limitResponse") { response in
            response.updateIfPresent("queuing") { queuing in
              for (field, value) in [("handSize", Int64(8)), ("queues", 64), ("queueLengthLimit", 50)]
              where queuing.int64(at: field) == 0 {
                queuing[field] = .integer(value)
              }
            }
          }
        }
      }
    }
    validateSpec(&rules, checkLevel)
  }

  /// An object that was stored under laxer rules must still take a status and lose its finalizers.
  private static func validateSpec(
    _ rules: inout Strategy, _ check: @escaping @Sendable (JSONValue, inout FieldErrors) -> Void
  ) {
    rules.validate = { object, errors, _ in check(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in if new["spec"] != old["spec"] { check(new, &errors) } }
  }

  private static func checkSchema(_ object: JSONValue, _ errors: inout FieldErrors) {
    let values = object.value(at: "spec")
    let precedence = values.int64(at: "matchingPrecedence")
    let path = spec.child("matchingPrecedence")
    if precedence <= 0 { errors.invalid(path, .integer(precedence), "must be a positive value") }
    if precedence > 10000 {
      errors.invalid(path, .integer(precedence), "must not be greater than 10000")
    }
    if precedence == 1 && object.string(at: "metadata", "name") != "exempt" {
      errors.invalid(
        path, .integer(precedence), "only the schema named 'exempt' may have matchingPrecedence 1")
    }
    if let method = values.optionalString(at: "distinguisherMethod", "type") {
      Checks.oneOf(
        method, ["ByNamespace", "ByUser"], spec.child("distinguisherMethod").child("type"), &errors)
    }
    let level = values.string(at: "priorityLevelConfiguration", "name")
    let levelPath = spec.child("priorityLevelConfiguration").child("name")
    if level.isEmpty {
      errors.required(levelPath, "must reference a priority level")
    } else {
      Checks.subdomain(level, levelPath, &errors)
    }
    for (index, rule) in values.array(at: "rules").enumerated() {
      check(rule: rule, spec.child("rules").index(index), &errors)
    }
    checkMandatory(object, among: SystemFlowControl.schemas, &errors)
  }

  private static func checkMandatory(
    _ object: JSONValue, among builtIn: @autoclosure () -> [JSONValue], _ errors: inout FieldErrors
  ) {
    guard SystemFlowControl.isMandatory(object),
      let fixed = builtIn().first(where: { $0.name == object.name }),
      fixed.at("spec", "exempt") == nil, fixed["spec"] != object["spec"]
    else { return }
    errors.invalid(spec, object.value(at: "spec"), "spec of '\(object.name)' must equal the fixed value")
  }

  /// A list of a rule must not be empty, and the wildcard must stand alone.
  private static func checkList(
    _ field: String, of rule: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let (values, path) = (rule.strings(at: field), path.child(field))
    let verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"]
    if values.isEmpty {
      if field != "namespaces" { errors.required(path, "\(field) must contain at least one value") }
    } else if values.contains("*") {
      if values.count > 1 {
        errors.invalid(path, .strings(values), "if '*' is present, must not specify other \(field)")
      }
    } else if field == "verbs", !values.allSatisfy(verbs.contains) {
      errors.notSupported(path, .strings(values), verbs)
    }
  }

  private static func check(rule: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let subjects = rule.array(at: "subjects")
    if subjects.isEmpty {
      errors.required(path.child("subjects"), "subjects must contain at least one value")
    }
    for (index, subject) in subjects.enumerated() {
      let path = path.child("subjects").index(index)
      let kind = subject.string(at: "kind")
      let fields = ["Group": "group", "ServiceAccount": "serviceAccount", "User": "user"]
      guard let field = fields[kind] else {
        errors.notSupported(path.child("kind"), .string(kind), ["Group", "ServiceAccount", "User"])
        continue
      }
      if subject.optionalValue(at: field) == nil {
        errors.required(path.child(field), "\(field) is required when subject kind is '\(kind)'")
      } else if subject.string(at: field, "name").isEmpty {
        errors.required(path.child(field).child("name"), "")
      }
      if subject.hasValue(at: "serviceAccount"), subject.string(at: "serviceAccount", "namespace").isEmpty {
        errors.required(
          path.child("serviceAccount").child("namespace"), "must specify namespace for service account")
      }
      for other in fields.values.sortedByBytes() where other != field && subject.hasValue(at: other) {
        errors.forbidden(path.child(other), "\(other) is forbidden when subject kind is not '\(other)'")
      }
    }
    let resources = rule.array(at: "resourceRules")
    let others = rule.array(at: "nonResourceRules")
    if resources.isEmpty && others.isEmpty {
      errors.required(
        path, "at least one of resourceRules and nonResourceRules has to be non-empty")
    }
    for (index, rule) in resources.enumerated() {
      let path = path.child("resourceRules").index(index)
      for field in ["verbs", "apiGroups", "resources", "namespaces"] {
        checkList(field, of: rule, path, &errors)
      }
      if rule.array(at: "namespaces").isEmpty && !rule.bool(at: "clusterScope") {
        errors.required(
          path.child("namespaces"),
          "resource rules that are not cluster scoped must supply at least one namespace")
      }
    }
    for (index, rule) in others.enumerated() {
      let path = path.child("nonResourceRules").index(index)
      for field in ["verbs", "nonResourceURLs"] { checkList(field, of: rule, path, &errors) }
      for (index, url) in rule.strings(at: "nonResourceURLs").enumerated() where url != "*" {
        let path = path.child("nonResourceURLs").index(index)
        if !url.hasPrefix("/") {
          errors.invalid(path, .string(url), "must start with slash")
        } else if url.dropLast(url.hasSuffix("/*") ? 1 : 0).contains("*") {
          errors.invalid(path, .string(url), "wildcard can only do suffix matching")
        }
      }
    }
  }

  private static func checkLevel(_ object: JSONValue, _ errors: inout FieldErrors) {
    let values = object.value(at: "spec")
    let type = values.string(at: "type")
    let exempt = values.optionalValue(at: "exempt")
    let limited = values.optionalValue(at: "limited")
    if (type == "Exempt") != (object.name == "exempt") {
      errors.invalid(spec.child("type"), .string(type), "must be 'Exempt' if and only if `name` is 'exempt'")
    }
    checkMandatory(object, among: SystemFlowControl.levels, &errors)
    switch type {
    case "Exempt":
      if limited != nil {
        errors.forbidden(spec.child("limited"), "must be nil if the type is not Limited")
      }
      if let exempt {
        checkShares(exempt, spec.child("exempt"), lowest: 0, &errors)
      }
    case "Limited":
      if exempt != nil { errors.forbidden(spec.child("exempt"), "must be nil if the type is Limited") }
      guard let limited else {
        errors.required(spec.child("limited"), "must not be empty when type is Limited")
        return
      }
      checkShares(limited, spec.child("limited"), lowest: 0, &errors)
      checkResponse(limited.value(at: "limitResponse"), spec.child("limited").child("limitResponse"), &errors)
    default:
      errors.notSupported(spec.child("type"), .string(type), ["Exempt", "Limited"])
    }
  }

  private static func checkShares(
    _ part: JSONValue, _ path: FieldPath, lowest: Int64, _ errors: inout FieldErrors
  ) {
    let shares = part.int64(at: "nominalConcurrencyShares")
    if shares < lowest {
      errors.invalid(
        path.child("nominalConcurrencyShares"), .integer(shares), "must be a non-negative integer")
    }
    if let lendable = part.optionalInt64(at: "lendablePercent"), !(0...100).contains(lendable) {
      errors.invalid(
        path.child("lendablePercent"), .integer(lendable), "must be between 0 and 100, inclusive")
    }
    if let borrowing = part.optionalInt64(at: "borrowingLimitPercent"), borrowing < 0 {
      errors.invalid(
        path.child("borrowingLimitPercent"), .integer(borrowing),
        "if specified, must be a non-negative integer")
    }
  }

  private static func checkResponse(_ response: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let queuing = response.optionalValue(at: "queuing")
    switch response.string(at: "type") {
    case "Reject":
      if queuing != nil {
        errors.forbidden(path.child("queuing"), "must be nil if limited.limitResponse.type is not Limited")
      }
    case "Queue":
      guard let queuing else {
        errors.required(path.child("queuing"), "must not be empty if limited.limitResponse.type is Limited")
        return
      }
      let inner = path.child("queuing")
      for field in ["queueLengthLimit", "queues", "handSize"] where queuing.int64(at: field) <= 0 {
        errors.invalid(inner.child(field), .integer(queuing.int64(at: field)), "must be positive")
      }
      let queues = queuing.int64(at: "queues")
      if queues > 10_000_000 {
        errors.invalid(inner.child("queues"), .integer(queues), "must not be greater than 10000000")
      }
      if queuing.int64(at: "handSize") > queues {
        errors.invalid(
          inner.child("handSize"), .integer(queuing.int64(at: "handSize")),
          "should not be greater than queues (\(queues))")
      }
    case let type:
      errors.notSupported(path.child("type"), .string(type), ["Queue", "Reject"])
    }
  }
}
