internal import KubeObject
internal import ValidationCore

/// Rows of the workload kinds, and of the scale they share.
enum WorkloadCells {
  static func podTemplate(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let template = object.value(at: "template")
    return [name(object)] + CellText.containers(template.value(at: "spec"))
      + [.string(SelectorText.labels(template.stringPairs(at: "metadata", "labels")))]
  }

  static func replicationController(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    replicas(object, now) + [.string(SelectorText.labels(object.stringPairs(at: "spec", "selector")))]
  }

  static func replicaSet(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    replicas(object, now) + [.string(CellText.selector(object.value(at: "spec", "selector")))]
  }

  private static func replicas(_ object: JSONValue, _ now: Timestamp) -> [JSONValue] {
    [
      name(object), .integer(object.int64(at: "spec", "replicas")),
      .integer(object.int64(at: "status", "replicas")),
      .integer(object.int64(at: "status", "readyReplicas")), CellText.age(object, now: now),
    ] + containers(object)
  }

  static func deployment(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let ready = "\(object.int64(at: "status", "readyReplicas"))/\(object.int64(at: "spec", "replicas"))"
    return [
      name(object), .string(ready), .integer(object.int64(at: "status", "updatedReplicas")),
      .integer(object.int64(at: "status", "availableReplicas")), CellText.age(object, now: now),
    ] + containers(object) + [.string(SelectorText.selector(object.value(at: "spec", "selector")))]
  }

  static func statefulSet(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let ready = "\(object.int64(at: "status", "readyReplicas"))/\(object.int64(at: "spec", "replicas"))"
    return [name(object), .string(ready), CellText.age(object, now: now)] + containers(object)
  }

  static func daemonSet(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let counts = [
      "desiredNumberScheduled", "currentNumberScheduled", "numberReady", "updatedNumberScheduled",
      "numberAvailable",
    ]
    let nodes = object.stringPairs(at: "spec", "template", "spec", "nodeSelector")
    return [name(object)] + counts.map { .integer(object.int64(at: "status", $0)) }
      + [.string(SelectorText.labels(nodes)), CellText.age(object, now: now)] + containers(object)
      + [.string(CellText.selector(object.value(at: "spec", "selector")))]
  }

  static func job(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(jobStatus(object)), .string(completions(object)), .string(duration(object, now)),
      CellText.age(object, now: now),
    ] + containers(object) + [.string(CellText.selector(object.value(at: "spec", "selector")))]
  }

  private static func jobStatus(_ job: JSONValue) -> String {
    if job.holds("Complete") { return "Complete" }
    if job.holds("Failed") { return "Failed" }
    if job.hasValue(at: "metadata", "deletionTimestamp") { return "Terminating" }
    for type in ["Suspended", "FailureTarget", "SuccessCriteriaMet"] where job.holds(type) { return type }
    return "Running"
  }

  private static func completions(_ job: JSONValue) -> String {
    let succeeded = job.int64(at: "status", "succeeded")
    if let wanted = job.optionalInt64(at: "spec", "completions") { return "\(succeeded)/\(wanted)" }
    let parallelism = job.int64(at: "spec", "parallelism")
    return parallelism > 1 ? "\(succeeded)/1 of \(parallelism)" : "\(succeeded)/1"
  }

  private static func duration(_ job: JSONValue, _ now: Timestamp) -> String {
    guard let start = Timestamp(rfc3339: job.string(at: "status", "startTime")) else { return "" }
    return HumanDuration.text(
      from: start, to: Timestamp(rfc3339: job.string(at: "status", "completionTime")) ?? now)
  }

  static func cronJob(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let last = object.optionalValue(at: "status", "lastScheduleTime")
    let job = spec.value(at: "jobTemplate", "spec")
    return [
      name(object), .string(spec.string(at: "schedule")),
      .string(spec.optionalString(at: "timeZone") ?? "<none>"),
      .string(CellText.truth(spec.optionalBool(at: "suspend"))),
      .integer(Int64(object.array(at: "status", "active").count)),
      .string(last == nil ? "<none>" : CellText.since(last, now: now)), CellText.age(object, now: now),
    ] + CellText.containers(job.value(at: "template", "spec"))
      + [.string(CellText.selector(job.value(at: "selector")))]
  }

  static func controllerRevision(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var controller = "<none>"
    if let owner = object.array(at: "metadata", "ownerReferences").first(where: { $0.bool(at: "controller") })
    {
      let apiVersion = owner.string(at: "apiVersion")
      let group = apiVersion.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
      let suffix = group.count == 2 ? "." + group[0] : ""
      controller = (owner.string(at: "kind") + suffix).lowercased() + "/" + owner.string(at: "name")
    }
    return [
      name(object), .string(controller), .integer(object.int64(at: "revision")),
      CellText.age(object, now: now),
    ]
  }

  static func scale(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .integer(object.int64(at: "spec", "replicas")),
      .integer(object.int64(at: "status", "replicas")),
      CellText.age(object, now: now),
    ]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }

  private static func containers(_ object: JSONValue) -> [JSONValue] {
    CellText.containers(object.value(at: "spec", "template", "spec"))
  }
}
