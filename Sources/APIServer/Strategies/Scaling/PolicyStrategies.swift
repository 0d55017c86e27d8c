internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// PodDisruptionBudget and Eviction.
enum PolicyStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "policy", kind: "PodDisruptionBudget"): budget,
    GroupKind(group: "policy", kind: "Eviction"): .plain,
  ]

  private static let budget = Strategy.made { rules in
    rules.separateStatus()
    rules.nameRule = .pathSegment
    rules.allowsUnconditionalUpdate = false
    rules.validate = { object, errors, _ in check(object, &errors) }
    rules.validateUpdate = { new, _, errors, context in
      if context.subresource == "status" { checkStatus(new, &errors) } else { check(new, &errors) }
    }
  }

  private static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    if values.hasValue(at: "minAvailable") && values.hasValue(at: "maxUnavailable") {
      errors.invalid(spec, values, "minAvailable and maxUnavailable cannot be both set")
    }
    for field in ["minAvailable", "maxUnavailable"] {
      guard let bound = values.optionalValue(at: field) else { continue }
      check(countOrPercent: bound, spec.child(field), &errors)
    }
    Checks.labelSelector(values.value(at: "selector"), spec.child("selector"), &errors)
    if let policy = values.optionalString(at: "unhealthyPodEvictionPolicy") {
      Checks.oneOf(
        policy, ["AlwaysAllow", "IfHealthyBudget"], spec.child("unhealthyPodEvictionPolicy"), &errors)
    }
  }

  /// A count, or a share of at most all of them.
  private static func check(countOrPercent: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let text = countOrPercent.string else {
      Checks.notNegative(countOrPercent.int64 ?? 0, path, &errors)
      return
    }
    let digits = text.utf8.dropLast()
    let isPercent =
      text.utf8.last == UInt8(ascii: "%") && !digits.isEmpty
      && digits.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    guard isPercent else {
      errors.invalid(
        path, countOrPercent,
        "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex "
          + "used for validation is '[0-9]+%')")
      return
    }
    if (Int(text.dropLast()) ?? .max) > 100 {
      errors.invalid(path, countOrPercent, "must not be greater than 100%")
    }
  }

  private static func checkStatus(_ object: JSONValue, _ errors: inout FieldErrors) {
    for field in ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] {
      Checks.notNegative(object.int64(at: "status", field), FieldPath("status").child(field), &errors)
    }
  }
}
