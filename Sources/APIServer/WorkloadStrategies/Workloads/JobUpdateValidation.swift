internal import KubeObject
internal import ValidationCore

/// Validates changes of a Job's spec.
enum JobUpdateValidation {
  private static let path = FieldPath("spec")

  static func check(_ job: JSONValue, _ before: JSONValue, _ errors: inout FieldErrors) {
    let (new, old) = (job.value(at: "spec"), before.value(at: "spec"))
    for field in [
      "selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy", "successPolicy",
    ] {
      Checks.unchanged(new[field], old[field], path.child(field), &errors)
    }
    if !BatchStrategies.isElastic(new) {
      let isIndexed = new.string(at: "completionMode") == "Indexed"
      Checks.unchanged(
        new["completions"], old["completions"], path.child("completions"), &errors,
        isIndexed ? "can only be modified in tandem with spec.parallelism" : Checks.immutable)
    }

    guard hasMutableTemplate(before) else {
      return Checks.unchanged(new["template"], old["template"], path.child("template"), &errors)
    }
    let pod = new.value(at: "template", "spec")
    if fixedPart(pod) != fixedPart(old.value(at: "template", "spec")) {
      errors.invalid(path.child("template", "spec"), pod, Checks.immutable)
    }
    if new.bool(at: "manualSelector") || !new.hasValue(at: "selector") { return }
    let generated = BatchStrategies.generatedLabels(name: job.name, uid: job.uid).filter {
      old.string(at: "template", "metadata", "labels", $0.key) == $0.value
    }
    BatchStrategies.checkLabels(of: job, generated, &errors)
  }

  /// Whether the job is suspended and has no pods: it never started, or its controller has stopped them.
  private static func hasMutableTemplate(_ job: JSONValue) -> Bool {
    job.bool(at: "spec", "suspend") && job.int64(at: "status", "active") == 0
      && (!job.hasValue(at: "status", "startTime") || job.holds("Suspended"))
  }

  /// Returns the pod spec without its scheduling directives (KEP-2926) and container resources (KEP-5440).
  private static func fixedPart(_ pod: JSONValue) -> JSONValue {
    var pod = pod
    for field in ["nodeSelector", "tolerations", "schedulingGates"] { pod.remove(field) }
    pod.remove("affinity", "nodeAffinity")
    if pod.isEmpty(at: "affinity") { pod.remove("affinity") }
    for list in ["containers", "initContainers"] { pod.updateEach(list) { $0.remove("resources") } }
    return pod
  }
}
