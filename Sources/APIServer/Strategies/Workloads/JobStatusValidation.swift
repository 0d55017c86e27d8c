internal import KubeObject

/// What a job's controller may say of it (KEP-4368, "Job status validation"): what has happened stays so.
/// Unlike upstream, it doesn't ask that a job pass through `FailureTarget` or `SuccessCriteriaMet`, nor that
/// a finished one have its times and no pods.
enum JobStatusValidation {
  private static let path = FieldPath("status")

  static func check(_ job: JSONValue, _ before: JSONValue, _ errors: inout FieldErrors) {
    let (spec, new, old) = (job.part("spec"), job.part("status"), before.part("status"))
    TemplateChecks.notNegative(new, ["active", "succeeded", "failed", "ready", "terminating"], path, &errors)
    if new.has("ready"), new.integer("ready") > new.integer("active"),
      ["ready", "active"].contains(where: { new.integer($0) != old.integer($0) })
    {
      errors.invalid(path.child("ready"), new.part("ready"), "cannot set more ready pods than active")
    }
    // An elastic job loses the indexes that it is scaled down by.
    for counter in BatchRules.isElastic(spec) ? ["failed"] : ["failed", "succeeded"]
    where new.integer(counter) < old.integer(counter) {
      errors.invalid(
        path.child(counter), .integer(new.integer(counter)), "cannot decrease the \(counter) counter")
    }
    for type in ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]
    where before.holds(type) && !job.holds(type) {
      errors.invalid(
        path.child("conditions"), new.part("conditions"), "cannot disable the terminal \(type)=True condition"
      )
    }
    if old.has("completionTime") {
      Checks.unchanged(new["completionTime"], old["completionTime"], path.child("completionTime"), &errors)
    }
    // A job that is resumed starts anew.
    if old.has("startTime"), new["startTime"] != old["startTime"], !spec.flag("suspend"),
      !before.holds("Suspended")
    {
      errors.required(path.child("startTime"), "startTime cannot be removed for unsuspended job")
    }
  }
}
