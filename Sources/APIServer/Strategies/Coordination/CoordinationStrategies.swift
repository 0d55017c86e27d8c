internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Lease, LeaseCandidate, and events in both their groups.
enum CoordinationStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "coordination.k8s.io", kind: "Lease"): lease,
    GroupKind(group: "coordination.k8s.io", kind: "LeaseCandidate"): leaseCandidate,
    GroupKind(group: "", kind: "Event"): event,
    GroupKind(group: "events.k8s.io", kind: "Event"): event,
  ]

  private static let lease = Strategy.made { rules in
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = false
    rules.validateBoth { checkLease($0, &$1) }
  }

  private static let leaseCandidate = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.validate = { object, errors, _ in checkCandidate(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      let path = FieldPath("spec").child("leaseName")
      Checks.unchanged(new.at("spec", "leaseName"), old.at("spec", "leaseName"), path, &errors)
      checkCandidate(new, &errors)
    }
  }

  private static let event = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = true
    rules.validate = { object, errors, context in
      EventValidation.check(object, isNew: context.group == "events.k8s.io", &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      EventValidation.check(new, isNew: false, &errors)
      if context.group == "events.k8s.io" { EventValidation.checkUpdate(new, old, &errors) }
    }
  }

  private static func checkLease(_ object: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    if let seconds = values.optionalInt64(at: "leaseDurationSeconds"), seconds <= 0 {
      errors.invalid(spec.child("leaseDurationSeconds"), .integer(seconds), "must be greater than 0")
    }
    if let transitions = values.optionalInt64(at: "leaseTransitions"), transitions < 0 {
      errors.invalid(spec.child("leaseTransitions"), .integer(transitions), Checks.notNegative)
    }
    let strategy = values.optionalString(at: "strategy")
    if let strategy { check(strategy: strategy, spec.child("strategy"), &errors) }
    let preferred = values.string(at: "preferredHolder")
    if !preferred.isEmpty && (strategy ?? "").isEmpty {
      errors.forbidden(
        spec.child("preferredHolder"), "may only be specified when `strategy` is defined")
    }
  }

  private static func check(strategy: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    let parts = strategy.split(separator: "/", omittingEmptySubsequences: false)
    switch parts.count {
    case 1:
      if strategy != "OldestEmulationVersion" {
        errors.notSupported(path, .string(strategy), ["OldestEmulationVersion"])
      }
    case 2:
      Checks.subdomain(String(parts[0]), path, &errors)
      Checks.qualifiedName(String(parts[1]), path, &errors)
    default:
      errors.invalid(
        path, .string(strategy),
        "must be a fully qualified domain and path of the form 'example.com/signer-name'")
    }
  }

  private static func checkCandidate(_ object: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    let lease = values.string(at: "leaseName")
    if lease.isEmpty { errors.required(spec.child("leaseName"), "") }
    if values.string(at: "binaryVersion").isEmpty {
      errors.required(spec.child("binaryVersion"), "must be set")
    }
    let strategy = values.string(at: "strategy")
    if strategy.isEmpty {
      errors.required(spec.child("strategy"), "")
    } else {
      if strategy == "OldestEmulationVersion", values.string(at: "emulationVersion").isEmpty {
        errors.required(
          spec.child("emulationVersion"), "must be specified when `strategy` is 'OldestEmulationVersion'")
      }
      check(strategy: strategy, spec.child("strategy"), &errors)
    }
  }
}
