internal import Cron
internal import KubeObject
package import KubeSchema
internal import TimeZones
package import ValidationCore

/// Jobs and CronJobs.
package enum BatchStrategies {
  package static let table: [GroupKind: Strategy] = [
    GroupKind(group: "batch", kind: "Job"): job,
    GroupKind(group: "batch", kind: "CronJob"): cronJob,
  ]

  private static let spec = FieldPath("spec")
  private static let uidLabel = "batch.kubernetes.io/controller-uid"

  private static let job = Strategy.made { rules in
    rules.separateStatus()
    rules.defaults = fillJob
    rules.prepareForCreate = { object, context in
      StatusStrategy.create(&object, generation: true)
      if !object.bool(at: "spec", "manualSelector") { makeSelector(&object, uid: context.generateUID) }
      fillJob(&object)
    }
    rules.warnings = { TemplateChecks.warnings($0, $1) }
    rules.validate = { object, errors, _ in
      checkGeneratedSelector(object, &errors)
      checkJob(object.value(at: "spec"), spec, hasSelector: true, &errors)
      if object.string(at: "metadata", "name").utf8.count > 63,
        object.string(at: "spec", "completionMode") == "Indexed"
      {
        errors.invalid(
          FieldPath("metadata").child("name"), .string(object.string(at: "metadata", "name")),
          NameRules.tooLong(NameRules.maxLabelBytes))
      }
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return JobStatusValidation.check(new, old, &errors) }
      checkJob(new.value(at: "spec"), spec, hasSelector: true, &errors)
      JobUpdateValidation.check(new, old, &errors)
    }
  }

  private static func fillJob(_ job: inout JSONValue) {
    job.updateIfPresent("spec") { spec in
      if !spec.hasValue(at: "completions"), !spec.hasValue(at: "parallelism") {
        spec["completions"] = 1
        spec["parallelism"] = 1
      }
      spec.setDefault("parallelism", 1)
      let limit: JSONValue = spec.hasValue(at: "backoffLimitPerIndex") ? 2_147_483_647 : 6
      spec.setDefault("backoffLimit", limit)
      spec.setDefault("completionMode", "NonIndexed")
      spec.setDefault("suspend", false)
      spec.setDefault("manualSelector", false)
      let replacement = spec.hasValue(at: "podFailurePolicy") ? "Failed" : "TerminatingOrFailed"
      spec.setDefaultIfEmpty("podReplacementPolicy", replacement)
      spec.updateIfPresent("podFailurePolicy") { policy in
        policy.updateEach("rules") { rule in
          rule.updateEach("onPodConditions") { $0.setDefaultIfEmpty("status", "True") }
        }
      }
      PodDefaults.fillTemplate(&spec)
    }
    let labels = job.object(at: "spec", "template", "metadata", "labels")
    if !labels.isEmpty, job.isEmpty(at: "metadata", "labels") {
      job.set("metadata", "labels", to: .object(labels))
    }
  }

  /// The labels that tie pods to a job whose selector is not manual.
  static func generatedLabels(name: String, uid: String) -> [(key: String, value: String)] {
    [("controller-uid", uid), ("job-name", name), (uidLabel, uid), ("batch.kubernetes.io/job-name", name)]
  }

  /// Makes a selector that no other job's pods match. Labels that the client set stay, for validation to judge.
  private static func makeSelector(_ job: inout JSONValue, uid: String) {
    for (label, value) in generatedLabels(name: job.name, uid: uid)
    where !job.hasValue(at: "spec", "template", "metadata", "labels", label) {
      job.set("spec", "template", "metadata", "labels", label, to: .string(value))
    }
    if !job.hasValue(at: "spec", "selector", "matchLabels", uidLabel) {
      job.set("spec", "selector", "matchLabels", uidLabel, to: .string(uid))
    }
  }

  /// A copy of another job must not select that job's pods.
  private static func checkGeneratedSelector(_ job: JSONValue, _ errors: inout FieldErrors) {
    if job.bool(at: "spec", "manualSelector") { return }
    let expected = generatedLabels(name: job.name, uid: job.uid)
    checkLabels(of: job, expected, &errors)
    let selector = job.value(at: "spec", "selector")
    if let parsed = try? LabelSelector(selector),
      !parsed.matches({ key in expected.first { $0.key == key }?.value })
    {
      errors.invalid(spec.child("selector"), selector, "`selector` not auto-generated")
    }
  }

  static func checkLabels(
    of job: JSONValue, _ expected: [(key: String, value: String)], _ errors: inout FieldErrors
  ) {
    let labels = job.value(at: "spec", "template", "metadata", "labels")
    for (key, value) in expected where labels[key] != .string(value) {
      let path = spec.child("template", "metadata", "labels").key(key)
      errors.add(
        labels[key] == nil
          ? .required(path, "must be '\(value)'") : .invalid(path, labels, "must be '\(value)'"))
    }
  }

  private static func checkJob(
    _ values: JSONValue, _ path: FieldPath, hasSelector: Bool, _ errors: inout FieldErrors
  ) {
    if hasSelector {
      if let selector = values.optionalValue(at: "selector") {
        Checks.labelSelector(selector, path.child("selector"), &errors)
        TemplateChecks.matches(selector, values, path, &errors)
      } else {
        errors.required(path.child("selector"), "")
      }
    }
    TemplateChecks.notNegative(
      values,
      [
        "parallelism", "completions", "activeDeadlineSeconds", "backoffLimit", "ttlSecondsAfterFinished",
        "backoffLimitPerIndex", "maxFailedIndexes",
      ], path, &errors)
    Checks.oneOf(
      values.optionalString(at: "completionMode") ?? "NonIndexed", ["NonIndexed", "Indexed"],
      path.child("completionMode"), &errors)
    if values.string(at: "completionMode") == "Indexed" {
      if !values.hasValue(at: "completions") {
        errors.required(path.child("completions"), "when completion mode is Indexed")
      }
      if values.int64(at: "parallelism") > 100_000 {
        errors.invalid(
          path.child("parallelism"), values.value(at: "parallelism"),
          "must be less than or equal to 100000 when completion mode is Indexed")
      }
    }
    JobPolicies.check(values, path, &errors)
    let template = path.child("template")
    PodSpecValidation.checkTemplate(values.value(at: "template"), template, &errors)
    let policy = values.string(at: "template", "spec", "restartPolicy")
    if policy == "Always" {
      errors.required(template.child("spec", "restartPolicy"), #"valid values: "OnFailure", "Never""#)
    } else if policy != "OnFailure", policy != "Never" {
      errors.notSupported(template.child("spec", "restartPolicy"), .string(policy), ["OnFailure", "Never"])
    } else if values.hasValue(at: "podFailurePolicy"), policy != "Never" {
      errors.invalid(
        template.child("spec", "restartPolicy"), .string(policy),
        "only \"Never\" is supported when podFailurePolicy is specified")
    }
  }

  /// Whether a job of this spec may be scaled (KEP-3715).
  static func isElastic(_ spec: JSONValue) -> Bool {
    spec.string(at: "completionMode") == "Indexed"
      && JSONValue.areEquivalent(spec["completions"], spec["parallelism"])
  }

  private static let cronJob = Strategy.made { rules in
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in
        spec.setDefaultIfEmpty("concurrencyPolicy", "Allow")
        spec.setDefault("suspend", false)
        spec.setDefault("successfulJobsHistoryLimit", 3)
        spec.setDefault("failedJobsHistoryLimit", 1)
        spec.updateIfPresent("jobTemplate") { template in
          template.updateIfPresent("spec") { PodDefaults.fillTemplate(&$0) }
        }
      }
    }
    rules.warnings = { TemplateChecks.warnings($0, $1, holder: ["jobTemplate", "spec"]) }
    rules.validate = { object, errors, _ in checkCronJob(object, &errors) }
    rules.validateUpdate = { new, _, errors, context in
      if context.subresource != "status" { checkCronJob(new, &errors) }
    }
  }

  private static func checkCronJob(_ object: JSONValue, _ errors: inout FieldErrors) {
    let values = object.value(at: "spec")
    let schedule = values.string(at: "schedule")
    if object.string(at: "metadata", "name").utf8.count > 52 {
      errors.invalid(
        FieldPath("metadata").child("name"), .string(object.string(at: "metadata", "name")),
        "must be no more than 52 bytes")
    }
    if schedule.isEmpty {
      errors.required(spec.child("schedule"), "")
    } else if schedule.contains("TZ") {
      errors.invalid(
        spec.child("schedule"), .string(schedule),
        "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")
    } else if let problem = CronSchedule.problem(schedule) {
      errors.invalid(spec.child("schedule"), .string(schedule), problem)
    }
    if let zone = values.optionalString(at: "timeZone"), let problem = TimeZoneNames.problem(zone) {
      errors.invalid(spec.child("timeZone"), .string(zone), problem)
    }
    TemplateChecks.notNegative(
      values, ["startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"], spec,
      &errors)
    Checks.requiredOneOf(
      values.string(at: "concurrencyPolicy"), ["Allow", "Forbid", "Replace"], spec.child("concurrencyPolicy"),
      &errors)
    let path = spec.child("jobTemplate", "spec")
    checkJob(values.value(at: "jobTemplate", "spec"), path, hasSelector: false, &errors)
    if values.bool(at: "jobTemplate", "spec", "manualSelector") {
      errors.notSupported(path.child("manualSelector"), true, ["nil", "false"])
    }
  }
}
