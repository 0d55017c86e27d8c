internal import KubeObject
package import KubeSchema
package import ValidationCore

/// Deployments, ReplicaSets, StatefulSets, DaemonSets, their revisions, and ReplicationControllers.
package enum AppsStrategies {
  package static let table: [GroupKind: Strategy] = [
    GroupKind(group: "apps", kind: "Deployment"): DeploymentStrategy.rules,
    GroupKind(group: "apps", kind: "ReplicaSet"): replicaSet,
    GroupKind(group: "apps", kind: "StatefulSet"): StatefulSetStrategy.rules,
    GroupKind(group: "apps", kind: "DaemonSet"): DaemonSetStrategy.rules,
    GroupKind(group: "apps", kind: "ControllerRevision"): controllerRevision,
    GroupKind(group: "", kind: "ReplicationController"): replicationController,
  ]

  private static let spec = FieldPath("spec")

  private static let replicaSet = Strategy.made { rules in
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec") { $0.setDefault("replicas", 1) }
      object.updateIfPresent("spec") { PodDefaults.fillTemplate(&$0) }
    }
    rules.warnings = { TemplateChecks.warnings($0, $1) }
    rules.validate = { object, errors, _ in checkReplicaSet(object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, old, errors, context in
      guard context.subresource != "status" else { return checkReplicaSetStatus(new, &errors) }
      checkReplicaSet(new.value(at: "spec"), &errors)
      Checks.unchanged(
        new.at("spec", "selector"), old.at("spec", "selector"), spec.child("selector"), &errors)
    }
  }

  private static func checkReplicaSet(_ values: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.notNegative(values, ["replicas", "minReadySeconds"], spec, &errors)
    TemplateChecks.selector(values, spec, of: "deployment", &errors)
    TemplateChecks.lasting(values, spec, &errors)
  }

  private static func checkReplicaSetStatus(_ object: JSONValue, _ errors: inout FieldErrors) {
    checkStatus(
      object, subsets: ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"],
      otherCounts: ["terminatingReplicas"], &errors)
  }

  /// Checks that no count in a workload's status is negative.
  /// - subsets: the kind's counts that also must not exceed `status.replicas`. A missing one counts as zero.
  static func checkStatus(
    _ object: JSONValue, subsets: [String], otherCounts: [String], _ errors: inout FieldErrors
  ) {
    let path = FieldPath("status")
    let status = object.value(at: "status")
    TemplateChecks.notNegative(
      status, ["replicas"] + subsets + ["observedGeneration"] + otherCounts, path, &errors)
    if status.int64(at: "availableReplicas") > status.int64(at: "readyReplicas") {
      errors.invalid(
        path.child("availableReplicas"), .integer(status.int64(at: "availableReplicas")),
        "cannot be greater than readyReplicas")
    }
    let replicas = status.int64(at: "replicas")
    for name in subsets where status.int64(at: name) > replicas {
      errors.invalid(
        path.child(name), .integer(status.int64(at: name)), "cannot be greater than status.replicas")
    }
  }

  /// The count is part of the hash of new revisions, so a lower one would bring a collision back.
  static func checkCollisionCount(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let count = new.int64(at: "status", "collisionCount")
    if let before = old.optionalInt64(at: "status", "collisionCount"), count < before {
      errors.invalid(FieldPath("status").child("collisionCount"), .integer(count), "cannot be decremented")
    }
  }

  private static let controllerRevision = Strategy.made { rules in
    rules.validate = { object, errors, _ in checkRevision(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      checkRevision(new, &errors)
      Checks.unchanged(new["data"], old["data"], FieldPath("data"), &errors)
    }
  }

  private static func checkRevision(_ object: JSONValue, _ errors: inout FieldErrors) {
    if !object.hasValue(at: "data") { errors.required(FieldPath("data"), "data is mandatory") }
    Checks.notNegative(object.int64(at: "revision"), FieldPath("revision"), &errors)
  }

  private static let replicationController = Strategy.made { rules in
    rules.separateStatus()
    rules.defaults = { object in
      let labels = object.object(at: "spec", "template", "metadata", "labels")
      if !labels.isEmpty {
        if object.isEmpty(at: "spec", "selector") { object.set("spec", "selector", to: .object(labels)) }
        if object.isEmpty(at: "metadata", "labels") { object.set("metadata", "labels", to: .object(labels)) }
      }
      object.updateIfPresent("spec") { $0.setDefault("replicas", 1) }
      object.updateIfPresent("spec") { PodDefaults.fillTemplate(&$0) }
    }
    rules.warnings = { TemplateChecks.warnings($0, $1) }
    rules.validate = { object, errors, _ in checkController(object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, _, errors, context in
      guard context.subresource != "status" else { return checkReplicaSetStatus(new, &errors) }
      checkController(new.value(at: "spec"), &errors)
    }
  }

  private static func checkController(_ values: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.notNegative(values, ["replicas", "minReadySeconds"], spec, &errors)
    if values.isEmpty(at: "selector") {
      errors.required(spec.child("selector"), "")
    } else {
      TemplateChecks.matches(["matchLabels": values.value(at: "selector")], values, spec, &errors)
    }
    TemplateChecks.lasting(values, spec, &errors)
  }
}
