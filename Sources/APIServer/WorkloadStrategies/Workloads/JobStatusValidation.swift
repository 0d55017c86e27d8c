internal import KubeObject
internal import ValidationCore

/// What a job's controller may say of it (KEP-4368, "Job status validation"): what has happened stays so.
/// Unlike upstream, it doesn't ask that a job pass through `FailureTarget` or `SuccessCriteriaMet`, nor that
/// a finished one have its times and no pods.
enum JobStatusValidation {
  private static let path = FieldPath("status")

  static func check(_ job: JSONValue, _ before: JSONValue, _ errors: inout FieldErrors) {
    let (spec, new, old) = (job.value(at: "spec"), job.value(at: "status"), before.value(at: "status"))
    TemplateChecks.notNegative(new, ["active", "succeeded", "failed", "ready", "terminating"], path, &errors)
    if new.hasValue(at: "ready"), new.int64(at: "ready") > new.int64(at: "active"),
      ["ready", "active"].contains(where: { new.int64(at: $0) != old.int64(at: $0) })
    {
      errors.invalid(path.child("ready"), new.value(at: "ready"), "cannot set more ready pods than active")
    }
    // An elastic job loses the indexes that it is scaled down by.
    for counter in BatchStrategies.isElastic(spec) ? ["failed"] : ["failed", "succeeded"]
    where new.int64(at: counter) < old.int64(at: counter) {
      errors.invalid(
        path.child(counter), .integer(new.int64(at: counter)), "cannot decrease the \(counter) counter")
    }
    for type in ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]
    where before.holds(type) && !job.holds(type) {
      errors.invalid(
        path.child("conditions"), new.value(at: "conditions"),
        "cannot disable the terminal \(type)=True condition"
      )
    }
    if old.hasValue(at: "completionTime") {
      Checks.unchanged(new["completionTime"], old["completionTime"], path.child("completionTime"), &errors)
    }
    // A job that is resumed starts anew.
    if old.hasValue(at: "startTime"), new["startTime"] != old["startTime"], !spec.bool(at: "suspend"),
      !before.holds("Suspended")
    {
      errors.required(path.child("startTime"), "startTime cannot be removed for unsuspended job")
    }
  }
}
