internal import KubeObject
internal import ValidationCore

/// Validates a Job's status, which a controller other than Kubernetes' may write (KEP-4368).
enum JobStatusValidation {
  private static let path = FieldPath("status")

  static func check(_ job: JSONValue, _ before: JSONValue, _ errors: inout FieldErrors) {
    TemplateChecks.notNegative(
      job.value(at: "status"), ["active", "succeeded", "failed", "ready", "terminating"], path, &errors)
    var seen: Set<ExactText> = []
    for list in ["succeeded", "failed"] {
      for (index, uid) in job.strings(at: "status", "uncountedTerminatedPods", list).enumerated() {
        let path = path.child("uncountedTerminatedPods", list).index(index)
        if uid.isEmpty {
          errors.invalid(path, "", "must not be empty")
        } else if !seen.insert(ExactText(uid)).inserted {
          errors.duplicate(path, .string(uid))
        }
      }
    }
    checkTransition(job, before, &errors)
    // A status that was stored inconsistent can still be updated: only new inconsistencies count.
    let found = inconsistencies(job)
    guard !found.isEmpty else { return }
    let stored = inconsistencies(before).map(\.detail)
    for error in found where !stored.contains(error.detail) { errors.add(error) }
  }

  /// What has happened stays so.
  private static func checkTransition(_ job: JSONValue, _ before: JSONValue, _ errors: inout FieldErrors) {
    let (spec, new, old) = (job.value(at: "spec"), job.value(at: "status"), before.value(at: "status"))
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
        "cannot disable the terminal \(type)=True condition")
    }
    if old.hasValue(at: "completionTime"), new.hasValue(at: "completionTime") {
      Checks.unchanged(new["completionTime"], old["completionTime"], path.child("completionTime"), &errors)
    }
    let isResuming =
      before.holds("Suspended") && new.condition("Suspended", in: "conditions")?["status"] == "False"
    if old.hasValue(at: "startTime"), !spec.bool(at: "suspend"), !isResuming {
      Checks.unchanged(
        new["startTime"], old["startTime"], path.child("startTime"), &errors,
        "field is immutable for unsuspended job once set")
    }
  }

  private static func inconsistencies(_ job: JSONValue) -> [FieldError] {
    let (spec, status) = (job.value(at: "spec"), job.value(at: "status"))
    var errors: [FieldError] = []
    func refuse(_ field: String, _ why: String) {
      errors.append(.invalid(path.child(field), status.value(at: field), why))
    }
    for success in ["Complete", "SuccessCriteriaMet"] where job.holds(success) {
      for failure in ["Failed", "FailureTarget"] where job.holds(failure) {
        refuse("conditions", "cannot set \(success)=True and \(failure)=true conditions")
      }
    }
    for (final, interim) in [("Failed", "FailureTarget"), ("Complete", "SuccessCriteriaMet")]
    where job.holds(final) && !job.holds(interim) {
      refuse("conditions", "cannot set \(final)=True condition without the \(interim)=true condition")
    }
    let start = Timestamp(rfc3339: status.string(at: "startTime"))
    if let end = Timestamp(rfc3339: status.string(at: "completionTime")) {
      if !job.holds("Complete") {
        refuse("completionTime", "cannot set completionTime when there is no Complete=True condition")
      }
      if let start, end < start { refuse("completionTime", "must be equal to or after `startTime`") }
    } else if job.holds("Complete") {
      errors.append(.required(path.child("completionTime"), "completionTime is required for Complete jobs"))
    }
    if status.int64(at: "ready") > max(0, status.int64(at: "active")) {
      refuse("ready", "cannot set more ready pods than active")
    }
    if job.holds("Complete") || job.holds("Failed") {
      for counter in ["active", "terminating"] where status.int64(at: counter) > 0 {
        refuse(counter, "\(counter)>0 is invalid for finished job")
      }
      if ["succeeded", "failed"].contains(where: { !status.isEmpty(at: "uncountedTerminatedPods", $0) }) {
        refuse("uncountedTerminatedPods", "must be empty for finished job")
      }
      // A suspended job with nothing to do completes without ever starting.
      if start == nil, !(spec.bool(at: "suspend") && spec.optionalInt64(at: "completions") == 0) {
        errors.append(.required(path.child("startTime"), "startTime is required for finished job"))
      }
    }
    checkIndexes(status, spec, refuse)
    return errors
  }

  private static func checkIndexes(_ status: JSONValue, _ spec: JSONValue, _ refuse: (String, String) -> Void)
  {
    if !status.isEmpty(at: "completedIndexes"), spec.string(at: "completionMode") != "Indexed" {
      refuse("completedIndexes", "cannot set non-empty completedIndexes when non-indexed completion mode")
    }
    if status.hasValue(at: "failedIndexes"), !spec.hasValue(at: "backoffLimitPerIndex") {
      refuse("failedIndexes", "cannot set non-null failedIndexes when backoffLimitPerIndex is null")
    }
    guard let completions = spec.optionalInt64(at: "completions") else { return }
    var all: [ClosedRange<Int64>] = []
    for field in ["completedIndexes", "failedIndexes"] {
      if let ranges = JobPolicies.ranges(status.string(at: field), below: completions) {
        all += ranges
      } else {
        refuse(
          field, "error parsing \(field): must be increasing indexes or ranges of them, below completions")
      }
    }
    all.sort { $0.lowerBound < $1.lowerBound }
    if let (_, second) = zip(all, all.dropFirst()).first(where: { $0.overlaps($1) }) {
      refuse("failedIndexes", "failedIndexes and completedIndexes overlap at index: \(second.lowerBound)")
    }
  }
}
