internal import KubeObject
internal import KubeSchema
internal import ValidationCore
internal import WorkloadStrategies

/// PriorityClass, RuntimeClass, and the kinds of gang scheduling.
enum SchedulingStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "scheduling.k8s.io", kind: "PriorityClass"): priorityClass,
    GroupKind(group: "scheduling.k8s.io", kind: "Workload"): workload,
    GroupKind(group: "scheduling.k8s.io", kind: "PodGroup"): podGroup,
    GroupKind(group: "node.k8s.io", kind: "RuntimeClass"): runtimeClass,
  ]
  /// The highest priority of a class that isn't the system's own.
  static let highestUserPriority: Int64 = 1_000_000_000
  private static let systemClasses: [String: Int64] = [
    "system-node-critical": 2_000_001_000, "system-cluster-critical": 2_000_000_000,
  ]

  private static let priorityClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.hasGeneration = true
    rules.defaults = { $0.setDefault("preemptionPolicy", "PreemptLowerPriority") }
    rules.prepareForCreate = { object, _ in object.set("metadata", "generation", to: 1) }
    rules.validate = { object, errors, _ in check(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      if new.int64(at: "value") != old.int64(at: "value") {
        errors.forbidden(FieldPath("value"), "may not be changed in an update.")
      }
      Checks.unchanged(
        new["preemptionPolicy"], old["preemptionPolicy"], FieldPath("preemptionPolicy"), &errors)
    }
  }

  private static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    let name = object.string(at: "metadata", "name")
    let value = object.int64(at: "value")
    if name.hasPrefix("system-") {
      if let why = systemProblem(name, value, object.bool(at: "globalDefault")) {
        errors.forbidden(
          FieldPath("metadata").child("name"),
          "priority class names with 'system-' prefix are reserved for system use only. error: \(why)")
      }
    } else if value > highestUserPriority {
      errors.forbidden(
        FieldPath("value"), "maximum allowed value of a user defined priority is \(highestUserPriority)")
    }
    if let policy = object.optionalString(at: "preemptionPolicy") {
      Checks.oneOf(policy, ["Never", "PreemptLowerPriority"], FieldPath("preemptionPolicy"), &errors)
    }
  }

  private static func systemProblem(_ name: String, _ value: Int64, _ isDefault: Bool) -> String? {
    guard let known = systemClasses[name] else { return "\(name) is not a known system priority class" }
    if value != known { return "value of \(name) PriorityClass must be \(known)" }
    if isDefault { return "globalDefault of \(name) PriorityClass must be false" }
    return nil
  }

  private static let runtimeClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.allowsCreateOnUpdate = true
    rules.validate = { object, errors, _ in checkRuntime(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      Checks.unchanged(new["handler"], old["handler"], FieldPath("handler"), &errors)
      checkRuntime(new, &errors)
    }
  }

  private static func checkRuntime(_ object: JSONValue, _ errors: inout FieldErrors) {
    if object.isEmpty(at: "handler") {
      errors.required(FieldPath("handler"), "")
    } else {
      Checks.dnsLabel(object.string(at: "handler"), FieldPath("handler"), &errors)
    }
    for (name, text) in object.stringPairs(at: "overhead", "podFixed") {
      guard let amount = Quantity(text) else { continue }
      Checks.notNegative(
        quantity: amount, FieldPath("overhead").child("podFixed").key(name), &errors)
    }
    AffinityValidation.checkTolerations(
      object.array(at: "scheduling", "tolerations"), FieldPath("scheduling").child("tolerations"), &errors)
    Checks.labels(
      object.stringPairs(at: "scheduling", "nodeSelector"), FieldPath("scheduling").child("nodeSelector"),
      &errors)
  }

  private static let workload = Strategy.made { rules in
    rules.separateStatus()
    rules.validate = { _, _, _ in }
    rules.validateUpdate = { new, old, errors, _ in
      let path = FieldPath("spec").child("podGroupTemplates")
      Checks.unchanged(
        new.at("spec", "podGroupTemplates"), old.at("spec", "podGroupTemplates"), path, &errors)
    }
  }

  private static let podGroup = Strategy.made { rules in
    rules.separateStatus()
    rules.validate = { object, errors, _ in
      let path = FieldPath("spec").child("schedulingPolicy")
      let policy = object.value(at: "spec", "schedulingPolicy")
      let count = ["basic", "gang"].count { policy.hasValue(at: $0) }
      if count == 0 { errors.required(path, "must specify one of: `basic`, `gang`") }
      if count > 1 { errors.invalid(path, policy, "must specify exactly one of: `basic`, `gang`") }
      if policy.hasValue(at: "gang"), policy.int64(at: "gang", "minCount") < 1 {
        errors.invalid(
          path.child("gang").child("minCount"), .integer(policy.int64(at: "gang", "minCount")),
          "must be greater than or equal to 1")
      }
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return }
      Checks.unchanged(new["spec"], old["spec"], FieldPath("spec"), &errors)
    }
  }
}
