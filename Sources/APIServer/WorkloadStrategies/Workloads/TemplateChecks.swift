internal import KubeObject
internal import ValidationCore

/// What all workloads check of the pods that they make.
enum TemplateChecks {
  /// A selector that is there, selects something, and selects what the template makes.
  static func selector(
    _ spec: JSONValue, _ path: FieldPath, of workload: String, _ errors: inout FieldErrors
  ) {
    guard let selector = spec.optionalValue(at: "selector") else {
      errors.required(path.child("selector"), "")
      return mismatch(spec, path, &errors)
    }
    Checks.labelSelector(selector, path.child("selector"), &errors)
    if selector.isEmpty(at: "matchLabels"), selector.isEmpty(at: "matchExpressions") {
      errors.invalid(path.child("selector"), selector, "empty selector is invalid for \(workload)")
    }
    matches(selector, spec, path, &errors)
  }

  static func matches(
    _ selector: JSONValue, _ spec: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let labels = spec.object(at: "template", "metadata", "labels")
    guard let parsed = try? LabelSelector(selector) else { return }
    if !parsed.matches({ labels[$0]?.string }) { mismatch(spec, path, &errors) }
  }

  private static func mismatch(_ spec: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    errors.invalid(
      path.child("template", "metadata", "labels"),
      .object(spec.object(at: "template", "metadata", "labels")),
      "`selector` does not match template `labels`")
  }

  /// The template of a workload whose pods run until they are stopped.
  static func lasting(_ spec: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let template = path.child("template")
    guard spec.hasValue(at: "template") else { return errors.required(template, "") }
    PodSpecValidation.checkTemplate(spec.value(at: "template"), template, &errors)
    let policy = spec.string(at: "template", "spec", "restartPolicy")
    if policy != "Always" {
      errors.notSupported(template.child("spec", "restartPolicy"), .string(policy), ["Always"])
    }
    if spec.hasValue(at: "template", "spec", "activeDeadlineSeconds") {
      errors.forbidden(
        template.child("spec", "activeDeadlineSeconds"),
        "activeDeadlineSeconds in ReplicaSet is not Supported")
    }
  }

  /// Whether a workload is new or has a new spec. Only then is its template worth a warning.
  static func isChanged(_ new: JSONValue, _ old: JSONValue?) -> Bool {
    new.int64(at: "metadata", "generation") != old?.int64(at: "metadata", "generation")
  }

  /// Returns the warnings about a workload's pod template.
  /// - namesPods: Whether the workload's name becomes part of its pods' hostnames.
  /// - holder: The path below `spec` of what has the `template` field.
  static func warnings(
    _ new: JSONValue, _ old: JSONValue?, namesPods: Bool = true, holder: [String] = []
  ) -> [String] {
    guard isChanged(new, old) else { return [] }
    let path = ["spec"] + holder + ["template"]
    let name = namesPods && old == nil ? PodWarnings.ofName(new.name, usedIn: "Pod names and hostnames") : []
    return name
      + PodWarnings.ofTemplate(
        new.optionalValue(atPath: path) ?? .null, path.reduce(FieldPath("")) { $0.child($1) })
  }

  static func notNegative(
    _ object: JSONValue, _ names: [String], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    for name in names {
      if let value = object.optionalInt64(at: name) { Checks.notNegative(value, path.child(name), &errors) }
    }
  }

  /// A count, or a share of at most all; whether it is nothing.
  static func countOrPercent(
    _ value: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) -> (isZero: Bool, isOverAll: Bool) {
    guard let text = value.string else {
      let count = value.int64 ?? 0
      Checks.notNegative(count, path, &errors)
      return (count == 0, false)
    }
    let messages = NameRules.percent(text)
    for message in messages { errors.invalid(path, value, message) }
    let share = Int(text.dropLast()) ?? 0
    return (messages.isEmpty && share == 0, messages.isEmpty && share > 100)
  }
}
