internal import KubeObject
internal import KubePatch
internal import ValidationCore

enum DeploymentStrategy {
  private static let spec = FieldPath("spec")

  static let rules = Strategy.made { rules in
    rules.resetFields = { $1 == "status" ? $0.without("labels", in: "metadata") : $0 }
    rules.hasGeneration = true
    rules.defaults = { object in object.updateIfPresent("spec", fill) }
    rules.prepareForCreate = { object, _ in StatusStrategy.create(&object, generation: true) }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        StatusStrategy.statusUpdate(&new, old)
        if let labels = old.at("metadata", "labels") {
          new.set("metadata", "labels", to: labels)
        } else {
          new.remove("metadata", "labels")
        }
      } else {
        // Annotations are handed on to the ReplicaSets, so they count.
        StatusStrategy.update(&new, old, generationOf: ["spec"], orAnnotations: true)
      }
    }
    rules.warnings = { TemplateChecks.warnings($0, $1) }
    rules.validate = { object, errors, _ in check(object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, old, errors, context in
      guard context.subresource != "status" else {
        AppsStrategies.checkCollisionCount(new, old, &errors)
        return AppsStrategies.checkStatus(
          new, subsets: ["readyReplicas", "availableReplicas", "updatedReplicas"],
          otherCounts: ["unavailableReplicas", "collisionCount", "terminatingReplicas"], &errors)
      }
      check(new.value(at: "spec"), &errors)
      Checks.unchanged(
        new.at("spec", "selector"), old.at("spec", "selector"), spec.child("selector"), &errors)
    }
  }

  private static func fill(_ spec: inout JSONValue) {
    spec.setDefault("replicas", 1)
    PodDefaults.fillTemplate(&spec)
    spec.setDefault("strategy", [:])
    spec.updateIfPresent("strategy") { strategy in
      strategy.setDefaultIfEmpty("type", "RollingUpdate")
      guard strategy.string(at: "type") == "RollingUpdate" else { return }
      strategy.setDefault("rollingUpdate", [:])
      strategy.updateIfPresent("rollingUpdate") { update in
        update.setDefault("maxUnavailable", "25%")
        update.setDefault("maxSurge", "25%")
      }
    }
    spec.setDefault("revisionHistoryLimit", 10)
    spec.setDefault("progressDeadlineSeconds", 600)
  }

  private static func check(_ values: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.notNegative(values, ["replicas"], spec, &errors)
    TemplateChecks.selector(values, spec, of: "deployment", &errors)
    TemplateChecks.lasting(values, spec, &errors)
    checkStrategy(values.value(at: "strategy"), &errors)
    TemplateChecks.notNegative(
      values, ["minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds"], spec, &errors)
    if let deadline = values.optionalInt64(at: "progressDeadlineSeconds"),
      deadline <= values.int64(at: "minReadySeconds")
    {
      errors.invalid(
        spec.child("progressDeadlineSeconds"), .integer(deadline), "must be greater than minReadySeconds")
    }
  }

  private static func checkStrategy(_ strategy: JSONValue, _ errors: inout FieldErrors) {
    let path = spec.child("strategy")
    let update = path.child("rollingUpdate")
    switch strategy.string(at: "type") {
    case "Recreate":
      if strategy.hasValue(at: "rollingUpdate") {
        errors.forbidden(update, "may not be specified when strategy `type` is 'Recreate'")
      }
    case "RollingUpdate":
      guard let values = strategy.optionalValue(at: "rollingUpdate") else {
        return errors.required(update, "this should be defaulted and never be nil")
      }
      rolling(values, update, &errors)
    case let other: errors.notSupported(path.child("type"), .string(other), ["Recreate", "RollingUpdate"])
    }
  }

  private static func rolling(_ values: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let unavailable = values.value(at: "maxUnavailable")
    let down = TemplateChecks.countOrPercent(unavailable, path.child("maxUnavailable"), &errors)
    let up = TemplateChecks.countOrPercent(values.value(at: "maxSurge"), path.child("maxSurge"), &errors)
    if down.isZero, up.isZero {
      errors.invalid(path.child("maxUnavailable"), unavailable, "may not be 0 when `maxSurge` is 0")
    }
    if down.isOverAll {
      errors.invalid(path.child("maxUnavailable"), unavailable, "must not be greater than 100%")
    }
  }
}
