internal import KubeObject
internal import ValidationCore

/// When a job has failed or succeeded (KEP-3329, KEP-3850, KEP-3998), and who runs it (KEP-4368).
enum JobPolicies {
  static func check(_ job: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let isIndexed = job.string(at: "completionMode") == "Indexed"
    for field in ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"]
    where !isIndexed && job.hasValue(at: field) {
      errors.invalid(path.child(field), job.value(at: field), "requires indexed completion mode")
    }
    if let most = job.optionalInt64(at: "maxFailedIndexes") {
      if !job.hasValue(at: "backoffLimitPerIndex") {
        errors.required(path.child("backoffLimitPerIndex"), "when maxFailedIndexes is specified")
      }
      if isIndexed, most > job.int64(at: "completions") {
        errors.invalid(
          path.child("maxFailedIndexes"), .integer(most), "must be less than or equal to completions")
      }
    }
    if isIndexed { checkIndexLimits(job, path, &errors) }
    Checks.maxLength(job.string(at: "managedBy"), 63, path.child("managedBy"), &errors)
    if let manager = job.optionalString(at: "managedBy"), manager.split(separator: "/").count < 2 {
      errors.invalid(
        path.child("managedBy"), .string(manager), #"must be a domain-prefixed path (such as "acme.io/foo")"#)
    }
    if let policy = job.optionalString(at: "podReplacementPolicy") {
      let allowed = job.hasValue(at: "podFailurePolicy") ? ["Failed"] : ["Failed", "TerminatingOrFailed"]
      Checks.oneOf(policy, allowed, path.child("podReplacementPolicy"), &errors)
    }
    let failures = job.array(at: "podFailurePolicy", "rules")
    let failure = path.child("podFailurePolicy", "rules")
    if failures.count > maxRules { errors.tooMany(failure, failures.count, maxRules) }
    for (index, rule) in failures.prefix(maxRules).enumerated() {
      checkFailure(rule, job, failure.index(index), &errors)
    }
    guard isIndexed, job.hasValue(at: "successPolicy") else { return }
    let successes = job.array(at: "successPolicy", "rules")
    let success = path.child("successPolicy", "rules")
    if successes.isEmpty {
      errors.required(success, "at least one rules must be specified when the successPolicy is specified")
    }
    if successes.count > maxRules { errors.tooMany(success, successes.count, maxRules) }
    for (index, rule) in successes.enumerated() {
      checkSuccess(rule, job.int64(at: "completions"), success.index(index), &errors)
    }
  }

  private static let maxRules = 20

  /// These limits keep the lists of indexes in the status from outgrowing an object.
  private static func checkIndexLimits(_ job: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if job.int64(at: "maxFailedIndexes") > 100_000 {
      errors.invalid(
        path.child("maxFailedIndexes"), job.value(at: "maxFailedIndexes"),
        "must be less than or equal to 100000")
    }
    guard job.int64(at: "completions") > 100_000, job.hasValue(at: "backoffLimitPerIndex") else { return }
    if !job.hasValue(at: "maxFailedIndexes") {
      errors.required(path.child("maxFailedIndexes"), "must be specified when completions is above 100000")
    }
    for field in ["parallelism", "maxFailedIndexes"] where job.int64(at: field) > 10_000 {
      errors.invalid(
        path.child(field), job.value(at: field),
        "must be less than or equal to 10000 when completions are above 100000 and used with backoff limit per index"
      )
    }
  }

  private static func checkFailure(
    _ rule: JSONValue, _ job: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let action = rule.string(at: "action")
    Checks.requiredOneOf(action, ["Count", "FailIndex", "FailJob", "Ignore"], path.child("action"), &errors)
    if action == "FailIndex", !job.hasValue(at: "backoffLimitPerIndex") {
      errors.invalid(path.child("action"), .string(action), "requires the backoffLimitPerIndex to be set")
    }
    let conditions = rule.array(at: "onPodConditions")
    for (index, condition) in conditions.enumerated() {
      let path = path.child("onPodConditions").index(index)
      Checks.qualifiedName(condition.string(at: "type"), path.child("type"), &errors)
      Checks.oneOf(
        condition.optionalString(at: "status") ?? "True", ["False", "True", "Unknown"], path.child("status"),
        &errors)
    }
    if rule.hasValue(at: "onExitCodes") != conditions.isEmpty {
      errors.invalid(path, rule, "specifying one of OnExitCodes and OnPodConditions is required")
    }
    if let codes = rule.optionalValue(at: "onExitCodes") {
      checkCodes(codes, job.value(at: "template", "spec"), path.child("onExitCodes"), &errors)
    }
  }

  private static func checkCodes(
    _ codes: JSONValue, _ pod: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    Checks.requiredOneOf(codes.string(at: "operator"), ["In", "NotIn"], path.child("operator"), &errors)
    if let name = codes["containerName"],
      !(pod.array(at: "containers") + pod.array(at: "initContainers")).contains(where: { $0["name"] == name })
    {
      errors.invalid(
        path.child("containerName"), name,
        "must be one of the container or initContainer names in the pod template")
    }
    let values = codes.array(at: "values").compactMap(\.int64)
    let place = path.child("values")
    if values.isEmpty { errors.invalid(place, [], "at least one value is required") }
    if values != values.sorted() { errors.invalid(place, codes.value(at: "values"), "must be ordered") }
    var seen: Set<Int64> = []
    for (index, value) in values.enumerated() {
      if value == 0, codes.string(at: "operator") == "In" {
        errors.invalid(place.index(index), 0, "must not be 0 for the In operator")
      }
      if !seen.insert(value).inserted { errors.duplicate(place.index(index), .integer(value)) }
    }
  }

  private static func checkSuccess(
    _ rule: JSONValue, _ completions: Int64, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    var most = completions
    if let text = rule.optionalString(at: "succeededIndexes") {
      let count = ranges(text, below: completions)?.reduce(0) { $0 + Int64($1.count) }
      if count == nil {
        errors.invalid(
          path.child("succeededIndexes"), .string(text),
          "must be rising indexes or ranges of them, below completions")
      }
      most = count ?? 0
    } else if !rule.hasValue(at: "succeededCount") {
      errors.required(path, "at least one of succeededCount or succeededIndexes must be specified")
    }
    guard let count = rule.optionalInt64(at: "succeededCount") else { return }
    Checks.notNegative(count, path.child("succeededCount"), &errors)
    if count > most {
      errors.invalid(path.child("succeededCount"), .integer(count), "must be less than or equal to \(most)")
    }
  }

  /// Parses a list of increasing indexes such as `1,3-5`. Returns nil if it is malformed.
  static func ranges(_ indexes: String, below limit: Int64) -> [ClosedRange<Int64>]? {
    var ranges: [ClosedRange<Int64>] = []
    for range in indexes.split(separator: ",", omittingEmptySubsequences: indexes.isEmpty) {
      let ends = range.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
      guard let low = Int64(ends.first ?? ""), let high = Int64(ends.last ?? ""),
        ranges.last?.upperBound ?? -1 < low, low <= high, high < limit
      else { return nil }
      ranges.append(low...high)
    }
    return ranges
  }
}
