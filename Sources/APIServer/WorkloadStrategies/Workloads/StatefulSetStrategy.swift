internal import KubeObject
internal import ValidationCore

enum StatefulSetStrategy {
  private static let spec = FieldPath("spec")

  private static let changeable = [
    "replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
    "persistentVolumeClaimRetentionPolicy", "minReadySeconds",
  ]

  static let rules = Strategy.made { rules in
    rules.separateStatus()
    rules.nameRule = .dnsLabel
    rules.defaults = { object in object.updateIfPresent("spec", fill) }
    rules.warnings = { new, old in
      var warnings = TemplateChecks.warnings(new, old, namesPods: false)
      for (index, claim) in new.array(at: "spec", "volumeClaimTemplates").enumerated() {
        warnings += ClaimValidation.warnings(
          spec: claim.value(at: "spec"), spec.child("volumeClaimTemplates").index(index))
      }
      if new.int64(at: "spec", "revisionHistoryLimit") < 0 {
        warnings.append(
          "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended"
        )
      }
      return warnings
    }
    rules.validate = { object, errors, _ in
      check(object.value(at: "spec"), &errors)
      // These can't change, so they are asked of new ones only.
      let service = object.string(at: "spec", "serviceName")
      if !service.isEmpty { Checks.dnsLabel(service, spec.child("serviceName"), &errors) }
      for (index, claim) in object.array(at: "spec", "volumeClaimTemplates").enumerated() {
        ClaimValidation.check(
          claim.value(at: "spec"), spec.child("volumeClaimTemplates").index(index).child("spec"), &errors)
      }
    }
    rules.validateUpdate = { new, old, errors, context in
      guard context.subresource != "status" else {
        AppsStrategies.checkCollisionCount(new, old, &errors)
        return AppsStrategies.checkStatus(
          new, subsets: ["readyReplicas", "availableReplicas", "currentReplicas", "updatedReplicas"],
          otherCounts: ["collisionCount"], &errors)
      }
      check(new.value(at: "spec"), &errors)
      checkChange(new.value(at: "spec"), old.value(at: "spec"), &errors)
    }
  }

  private static func fill(_ spec: inout JSONValue) {
    spec.setDefaultIfEmpty("podManagementPolicy", "OrderedReady")
    spec.setDefault("updateStrategy", [:])
    spec.updateIfPresent("updateStrategy") { strategy in
      if strategy.string(at: "type").isEmpty { strategy.setDefault("rollingUpdate", [:]) }
      strategy.setDefaultIfEmpty("type", "RollingUpdate")
      guard strategy.string(at: "type") == "RollingUpdate" else { return }
      strategy.updateIfPresent("rollingUpdate") { $0.setDefault("partition", 0) }
    }
    spec.setDefault("persistentVolumeClaimRetentionPolicy", [:])
    spec.updateIfPresent("persistentVolumeClaimRetentionPolicy") { policy in
      policy.setDefaultIfEmpty("whenDeleted", "Retain")
      policy.setDefaultIfEmpty("whenScaled", "Retain")
    }
    spec.setDefault("replicas", 1)
    spec.setDefault("revisionHistoryLimit", 10)
    PodDefaults.fillTemplate(&spec)
    spec.updateEach("volumeClaimTemplates") { claim in
      claim["kind"] = "PersistentVolumeClaim"
      claim["apiVersion"] = "v1"
      claim.updateIfPresent("spec") { $0.setDefault("volumeMode", "Filesystem") }
      claim.setDefault("status", [:])
      claim.updateIfPresent("status") { $0.setDefaultIfEmpty("phase", "Pending") }
    }
  }

  private static func check(_ values: JSONValue, _ errors: inout FieldErrors) {
    Checks.requiredOneOf(
      values.string(at: "podManagementPolicy"), ["OrderedReady", "Parallel"],
      spec.child("podManagementPolicy"),
      &errors)
    checkStrategy(values.value(at: "updateStrategy"), &errors)
    for field in ["whenDeleted", "whenScaled"] {
      let path = spec.child("persistentVolumeClaimRetentionPolicy", field)
      Checks.oneOf(
        values.string(at: "persistentVolumeClaimRetentionPolicy", field), ["Retain", "Delete"], path, &errors)
    }
    TemplateChecks.notNegative(
      values, ["replicas", "minReadySeconds"], spec, &errors)
    if let start = values.optionalInt64(at: "ordinals", "start") {
      Checks.notNegative(start, spec.child("ordinals", "start"), &errors)
    }
    TemplateChecks.selector(values, spec, of: "statefulset", &errors)
    checkTemplate(values, &errors)
  }

  /// As its pods will be: with a volume for each claim, and named by the controller.
  private static func checkTemplate(_ values: JSONValue, _ errors: inout FieldErrors) {
    let path = spec.child("template")
    guard values.hasValue(at: "template") else { return errors.required(path, "") }
    var template = values.value(at: "template")
    let claims = values.array(at: "volumeClaimTemplates").map(\.name).sortedUnique()
    let claimed = Set(claims)
    let volumes: [JSONValue] = claims.map {
      ["name": .string($0), "persistentVolumeClaim": ["claimName": .string($0)]]
    }
    let others = template.array(at: "spec", "volumes").filter { !claimed.contains($0.string(at: "name")) }
    template.set("spec", "volumes", to: .array(volumes + others))
    for field in ["hostname", "subdomain"] { template.remove("spec", field) }
    PodSpecValidation.checkTemplate(template, path, &errors)
    let policy = values.string(at: "template", "spec", "restartPolicy")
    if policy != "Always" {
      errors.notSupported(path.child("spec", "restartPolicy"), .string(policy), ["Always"])
    }
    if values.hasValue(at: "template", "spec", "activeDeadlineSeconds") {
      errors.forbidden(
        path.child("spec", "activeDeadlineSeconds"), "activeDeadlineSeconds in StatefulSet is not Supported")
    }
  }

  private static func checkStrategy(_ strategy: JSONValue, _ errors: inout FieldErrors) {
    let path = spec.child("updateStrategy")
    switch strategy.string(at: "type") {
    case "": errors.required(path, "")
    case "OnDelete":
      if strategy.hasValue(at: "rollingUpdate") {
        errors.invalid(
          path.child("rollingUpdate"), strategy.value(at: "rollingUpdate"),
          "only allowed for updateStrategy 'RollingUpdate'")
      }
    case "RollingUpdate":
      if let partition = strategy.optionalInt64(at: "rollingUpdate", "partition") {
        Checks.notNegative(partition, path.child("rollingUpdate", "partition"), &errors)
      }
    case let other:
      errors.invalid(path, .string(other), "must be 'RollingUpdate' or 'OnDelete'")
    }
  }

  private static func checkChange(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    var new = new
    var old = old
    for field in changeable {
      new[field] = nil
      old[field] = nil
    }
    guard new != old else { return }
    let names = changeable.map { "'\($0)'" }
    errors.forbidden(
      spec,
      "updates to statefulset spec for fields other than \(names.dropLast().joined(separator: ", ")) and "
        + "\(names.last ?? "") are forbidden")
  }
}
