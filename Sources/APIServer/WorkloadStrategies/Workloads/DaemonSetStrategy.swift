internal import KubeObject
internal import ValidationCore

enum DaemonSetStrategy {
  private static let spec = FieldPath("spec")

  static let rules = Strategy.made { rules in
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec", fill)
      if object.annotations[generation] == nil { count(0, in: &object) }
    }
    rules.prepareForCreate = { object, _ in
      StatusStrategy.create(&object, generation: true)
      count(max(1, templates(of: object)), in: &object)
    }
    rules.prepareForUpdate = { [separate = rules.prepareForUpdate] new, old, context in
      separate(&new, old, context)
      let isSame = JSONValue.areEquivalent(new.at("spec", "template"), old.at("spec", "template"))
      count(templates(of: old) &+ (isSame ? 0 : 1), in: &new)
    }
    rules.warnings = { TemplateChecks.warnings($0, $1, namesPods: false) }
    rules.validate = { object, errors, _ in check(object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, old, errors, context in
      guard context.subresource != "status" else {
        AppsStrategies.checkCollisionCount(new, old, &errors)
        return checkStatus(new, &errors)
      }
      check(new.value(at: "spec"), &errors)
      Checks.unchanged(
        new.at("spec", "selector"), old.at("spec", "selector"), spec.child("selector"), &errors)
    }
  }

  /// Counts the changes of the template. The controller labels pods with it, and takes those with the same
  /// number for up to date.
  private static let generation = "deprecated.daemonset.template.generation"

  private static func templates(of object: JSONValue) -> Int64 {
    Int64(object.annotations[generation]?.string ?? "") ?? 0
  }

  private static func count(_ templates: Int64, in object: inout JSONValue) {
    object.set("metadata", "annotations", generation, to: .string(String(templates)))
  }

  private static func fill(_ spec: inout JSONValue) {
    PodDefaults.fillTemplate(&spec)
    spec.setDefault("updateStrategy", [:])
    spec.updateIfPresent("updateStrategy") { strategy in
      strategy.setDefaultIfEmpty("type", "RollingUpdate")
      guard strategy.string(at: "type") == "RollingUpdate" else { return }
      strategy.setDefault("rollingUpdate", [:])
      strategy.updateIfPresent("rollingUpdate") { update in
        update.setDefault("maxUnavailable", 1)
        update.setDefault("maxSurge", 0)
      }
    }
    spec.setDefault("revisionHistoryLimit", 10)
  }

  private static func check(_ values: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.selector(values, spec, of: "daemonset", &errors)
    TemplateChecks.lasting(values, spec, &errors)
    TemplateChecks.notNegative(values, ["minReadySeconds", "revisionHistoryLimit"], spec, &errors)
    let path = spec.child("updateStrategy")
    let strategy = values.value(at: "updateStrategy")
    switch strategy.string(at: "type") {
    case "OnDelete": return
    case "RollingUpdate":
      guard let update = strategy.optionalValue(at: "rollingUpdate") else {
        return errors.required(path.child("rollingUpdate"), "")
      }
      rolling(update, path.child("rollingUpdate"), &errors)
    case let other: errors.notSupported(path.child("type"), .string(other), ["RollingUpdate", "OnDelete"])
    }
  }

  private static func rolling(_ values: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let unavailable = values.value(at: "maxUnavailable")
    let surge = values.value(at: "maxSurge")
    let down = TemplateChecks.countOrPercent(unavailable, path.child("maxUnavailable"), &errors)
    let up = TemplateChecks.countOrPercent(surge, path.child("maxSurge"), &errors)
    if down.isZero, up.isZero {
      errors.required(path.child("maxUnavailable"), "cannot be 0 when maxSurge is 0")
    } else if !down.isZero, !up.isZero {
      errors.invalid(path.child("maxSurge"), surge, "may not be set when maxUnavailable is non-zero")
    }
  }

  private static func checkStatus(_ object: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.notNegative(
      object.value(at: "status"),
      [
        "currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady",
        "observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable",
        "collisionCount",
      ], FieldPath("status"), &errors)
  }
}
