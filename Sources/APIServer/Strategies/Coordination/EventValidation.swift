internal import KubeObject
internal import ValidationCore

/// Events, as stored: in the core group's form. What is sent to events.k8s.io has more to fulfil (KEP-383).
enum EventValidation {
  /// `isNew`: sent to events.k8s.io.
  static func check(_ event: JSONValue, isNew: Bool, _ errors: inout FieldErrors) {
    checkLegacy(event, isNew: isNew, &errors)
    guard isNew else { return }
    Checks.subdomain(event.name, FieldPath("metadata").child("name"), &errors)
    checkSeries(event, &errors)
    if !event.hasValue(at: "eventTime") { errors.required(FieldPath("eventTime"), "") }
    let type = event.string(at: "type")
    if type != "Normal" && type != "Warning" {
      errors.invalid(FieldPath("type"), "", "has invalid value: \(type)")
    }
    for field in ["firstTimestamp", "lastTimestamp"] where event.hasValue(at: field) {
      errors.invalid(FieldPath(field), "", "needs to be unset")
    }
    if event.int64(at: "count") != 0 { errors.invalid(FieldPath("count"), "", "needs to be unset") }
    for field in ["component", "host"] where !event.string(at: "source", field).isEmpty {
      errors.invalid(FieldPath("source"), "", "needs to be unset")
      break
    }
  }

  private static func checkLegacy(_ event: JSONValue, isNew: Bool, _ errors: inout FieldErrors) {
    let namespace = event.string(at: "metadata", "namespace")
    let involved = event.string(at: "involvedObject", "namespace")
    let mismatch = FieldPath("involvedObject").child("namespace")
    func refuseNamespace() { errors.invalid(mismatch, .string(involved), "does not match event.namespace") }
    let hasTime = event.hasValue(at: "eventTime")
    if involved.isEmpty {
      let free = hasTime ? ["default", "kube-system"] : ["default", ""]
      if !free.contains(namespace) { refuseNamespace() }
    } else if !hasTime && namespace != involved {
      refuseNamespace()
    }
    Checks.messages(NameRules.dnsSubdomain(namespace), of: namespace, FieldPath("namespace"), &errors)
    guard hasTime else { return }
    let controllerPath = FieldPath(isNew ? "reportingController" : "reportingComponent")
    let controller = event.string(at: "reportingComponent")
    if controller.isEmpty { errors.required(controllerPath, "") }
    Checks.qualifiedName(controller, controllerPath, &errors)
    for field in ["reportingInstance", "action", "reason"] {
      let text = event.string(at: field)
      if text.isEmpty { errors.required(FieldPath(field), "") }
      if text.utf8.count > 128 {
        errors.invalid(FieldPath(field), "", "can have at most 128 characters")
      }
    }
    if event.string(at: "message").utf8.count > 1024 {
      errors.invalid(FieldPath("message"), "", "can have at most 1024 characters")
    }
  }

  private static func checkSeries(_ event: JSONValue, _ errors: inout FieldErrors) {
    guard let series = event.optionalValue(at: "series") else { return }
    let count = series.int64(at: "count")
    if count < 2 { errors.invalid(FieldPath("series.count"), "", "should be at least 2") }
    if !series.hasValue(at: "lastObservedTime") { errors.required(FieldPath("series.lastObservedTime"), "") }
  }

  /// Of an event sent to events.k8s.io only the series may change.
  static func checkUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    if !JSONValue.areEquivalent(new["series"], old["series"]) { checkSeries(new, &errors) }
    let fixed = [
      "involvedObject", "reason", "message", "type", "eventTime", "action", "related", "reportingInstance",
    ]
    for field in fixed { Checks.unchanged(new[field], old[field], FieldPath(field), &errors) }
    Checks.unchanged(
      new["reportingComponent"], old["reportingComponent"], FieldPath("reportingController"), &errors)
  }
}
