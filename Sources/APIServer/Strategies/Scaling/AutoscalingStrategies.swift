internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// HorizontalPodAutoscaler, in its stored version v2. (v1 is converted before rules apply.)
enum AutoscalingStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "autoscaling", kind: "HorizontalPodAutoscaler"): autoscaler
  ]

  private static let autoscaler = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.separateStatus(generation: false)
    rules.defaults = { fillDefaults(&$0) }
    rules.validate = { object, errors, _ in check(object, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        let status = FieldPath("status")
        for field in ["currentReplicas", "desiredReplicas"] {
          Checks.notNegative(new.int64(at: "status", field), status.child(field), &errors)
        }
      } else {
        check(new, old: old, &errors)
      }
    }
  }

  private static func fillDefaults(_ object: inout JSONValue) {
    if object["spec"] == nil { object["spec"] = [:] }
    let isOld = object.apiVersion == "autoscaling/v1"
    object.updateIfPresent("spec") { spec in
      spec.setDefault("minReplicas", 1)
      if isOld { return }
      if spec.isEmpty(at: "metrics") {
        spec["metrics"] = [
          [
            "type": "Resource",
            "resource": ["name": "cpu", "target": ["type": "Utilization", "averageUtilization": 80]],
          ]
        ]
      }
      spec.updateIfPresent("behavior") { behavior in
        behavior.setDefault("scaleUp", [:])
        behavior.updateIfPresent("scaleUp") { rules in
          rules.setDefault("stabilizationWindowSeconds", 0)
          rules.setDefault("selectPolicy", "Max")
          rules.setDefault(
            "policies",
            [
              ["type": "Pods", "value": 4, "periodSeconds": 15],
              ["type": "Percent", "value": 100, "periodSeconds": 15],
            ])
        }
        behavior.setDefault("scaleDown", [:])
        behavior.updateIfPresent("scaleDown") { rules in
          rules.setDefault("selectPolicy", "Max")
          rules.setDefault("policies", [["type": "Percent", "value": 100, "periodSeconds": 15]])
        }
      }
    }
  }

  private static func check(_ object: JSONValue, old: JSONValue? = nil, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    let minimum = values.optionalInt64(at: "minReplicas")
    let maximum = values.int64(at: "maxReplicas")
    if let minimum, minimum < 1 {
      errors.invalid(spec.child("minReplicas"), .integer(minimum), "must be greater than or equal to 1")
    }
    if maximum == 0 {
      errors.required(spec.child("maxReplicas"), "must be set and greater than 0")
    } else if maximum < 0 {
      errors.invalid(spec.child("maxReplicas"), .integer(maximum), "must be greater than or equal to 1")
    }
    if let minimum, maximum < minimum {
      errors.invalid(
        spec.child("maxReplicas"), .integer(maximum), "must be greater than or equal to `minReplicas`")
    }
    MetricValidation.check(
      reference: values.value(at: "scaleTargetRef"), spec.child("scaleTargetRef"), &errors)
    let version = values.string(at: "scaleTargetRef", "apiVersion")
    if !version.contains("/"), values.string(at: "scaleTargetRef", "kind") != "ReplicationController",
      !JSONValue.areEquivalent(values["scaleTargetRef"], old?.at("spec", "scaleTargetRef"))
    {
      errors.invalid(
        spec.child("scaleTargetRef", "apiVersion"), .string(version), "apiVersion must specify API group")
    }
    for (index, metric) in values.array(at: "metrics").enumerated() {
      MetricValidation.check(metric, spec.child("metrics").index(index), &errors)
    }
    for direction in ["scaleUp", "scaleDown"] {
      guard let rules = values.optionalValue(at: "behavior", direction) else { continue }
      check(rules: rules, spec.child("behavior").child(direction), &errors)
    }
  }

  private static func check(rules: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    func bound(_ value: Int64, _ path: FieldPath, above low: String?, _ isLow: Bool, atMost high: Int64?) {
      if isLow, let low { errors.invalid(path, .integer(value), low) }
      if let high, value > high {
        errors.invalid(path, .integer(value), "must be less than or equal to \(high)")
      }
    }
    if let window = rules.optionalInt64(at: "stabilizationWindowSeconds") {
      bound(
        window, path.child("stabilizationWindowSeconds"), above: "must be greater than or equal to zero",
        window < 0, atMost: 3600)
    }
    if let policy = rules.optionalString(at: "selectPolicy") {
      Checks.oneOf(policy, ["Disabled", "Max", "Min"], path.child("selectPolicy"), &errors)
    }
    let policies = rules.array(at: "policies")
    if policies.isEmpty { errors.required(path.child("policies"), "must specify at least one Policy") }
    for (index, policy) in policies.enumerated() {
      let path = path.child("policies").index(index)
      let value = policy.int64(at: "value")
      let period = policy.int64(at: "periodSeconds")
      Checks.oneOf(policy.string(at: "type"), ["Percent", "Pods"], path.child("type"), &errors)
      bound(value, path.child("value"), above: "must be greater than zero", value <= 0, atMost: nil)
      bound(
        period, path.child("periodSeconds"), above: "must be greater than zero", period <= 0, atMost: 1800)
    }
    if let text = rules.optionalString(at: "tolerance"), let tolerance = Quantity(text), tolerance.sign < 0 {
      errors.invalid(path.child("tolerance"), .string(text), Checks.notNegative)
    }
  }
}

/// The metrics an autoscaler follows.
enum MetricValidation {
  private static let sources = [
    "ContainerResource": "containerResource", "External": "external", "Object": "object", "Pods": "pods",
    "Resource": "resource",
  ]

  static func check(reference: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    for field in ["kind", "name"] {
      let text = reference.string(at: field)
      if text.isEmpty {
        errors.required(path.child(field), "")
      } else {
        Checks.messages(NameRules.pathSegment(text), of: text, path.child(field), &errors)
      }
    }
    let version = reference.string(at: "apiVersion")
    if version.utf8.filter({ $0 == UInt8(ascii: "/") }).count > 1 {
      errors.invalid(
        path.child("apiVersion"), .string(version), "unexpected GroupVersion string: \(version)")
    }
  }

  static func check(_ metric: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let type = metric.string(at: "type")
    if type.isEmpty { errors.required(path.child("type"), "must specify a metric source type") }
    let expected = sources[type]
    if expected == nil {
      errors.notSupported(path.child("type"), .string(type), sources.keys.sortedByBytes())
    }
    let present = sources.values.sortedByBytes().filter { metric.hasValue(at: $0) }
    if let only = present.first { check(metric.value(at: only), only, path.child(only), &errors) }
    if let expected, !present.contains(expected) {
      errors.required(path.child(expected), "must populate information for the given metric source")
    }
    guard present.count != 1 else { return }
    for other in present where other != expected {
      errors.forbidden(path.child(other), "must populate the given metric source only")
    }
  }

  private static func check(
    _ source: JSONValue, _ kind: String, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let target = source.value(at: "target")
    let targetPath = path.child("target")
    let hasAverage = target.hasValue(at: "averageValue")
    switch kind {
    case "resource", "containerResource":
      if source.string(at: "name").isEmpty {
        errors.required(path.child("name"), "must specify a resource name")
      }
      if kind == "containerResource", source.string(at: "container").isEmpty {
        errors.required(path.child("container"), "must specify a container")
      }
      check(target: target, targetPath, &errors)
      let hasUtilization = target.hasValue(at: "averageUtilization")
      if !hasUtilization && !hasAverage {
        errors.required(
          targetPath.child("averageUtilization"), "must set either a target raw value or a target utilization"
        )
      } else if hasUtilization && hasAverage {
        errors.forbidden(
          targetPath.child("averageValue"), "may not set both a target raw value and a target utilization")
      }
      return
    case "object":
      check(reference: source.value(at: "describedObject"), path.child("describedObject"), &errors)
    default:
      break
    }
    check(identifier: source.value(at: "metric"), path.child("metric"), &errors)
    check(target: target, targetPath, &errors)
    if kind == "pods" {
      if Quantity(target.string(at: "averageValue"))?.sign != 1 {
        errors.required(
          targetPath.child("averageValue"), "must specify a positive target averageValue")
      }
      return
    }
    let hasValue = target.hasValue(at: "value")
    if !hasValue && !hasAverage {
      errors.required(
        targetPath.child("averageValue"), "must set either a target value for metric or a per-pod target")
    } else if kind == "external" && hasValue && hasAverage {
      errors.forbidden(
        targetPath.child("value"), "may not set both a target value for metric and a per-pod target")
    }
  }

  private static func check(identifier: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let name = identifier.string(at: "name")
    if name.isEmpty {
      errors.required(path.child("name"), "must specify a metric name")
    } else {
      Checks.messages(NameRules.pathSegment(name), of: name, path.child("name"), &errors)
    }
  }

  private static func check(target: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let type = target.string(at: "type")
    if type.isEmpty { errors.required(path.child("type"), "must specify a metric target type") }
    if !["Utilization", "Value", "AverageValue"].contains(type) {
      errors.invalid(path.child("type"), .string(type), "must be either Utilization, Value, or AverageValue")
    }
    for field in ["value", "averageValue"] {
      guard let text = target.optionalString(at: field), let amount = Quantity(text) else { continue }
      if amount.sign != 1 {
        errors.invalid(path.child(field), .string(amount.canonical), "must be positive")
      }
    }
    if let percent = target.optionalInt64(at: "averageUtilization"), percent < 1 {
      errors.invalid(path.child("averageUtilization"), .integer(percent), "must be greater than 0")
    }
  }
}
