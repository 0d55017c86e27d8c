internal import KubeObject
internal import ValidationCore

/// The conditions by which a certificate request is approved, denied or failed: none is ever removed, and only the
/// approval subresource decides.
enum CertificateConditions {
  private static let path = FieldPath("status").child("conditions")
  private static let decisions = ["Approved", "Denied"]

  /// The status subresource decides nothing: approvals and denials stay as they were. Validation refuses
  /// to add or remove one.
  static func keepDecision(_ new: inout JSONValue, _ old: JSONValue) {
    var stored = Dictionary(grouping: old.array(at: "status", "conditions").reversed()) {
      $0.string(at: "type")
    }
    new.updateIfPresent("status") { status in
      status.updateEach("conditions") { condition in
        let type = condition.string(at: "type")
        if decisions.contains(type), let kept = stored[type]?.popLast() { condition = kept }
      }
    }
  }

  /// Fills in when a condition was written and when it changed.
  static func stamp(_ new: inout JSONValue, _ old: JSONValue, _ context: StrategyContext) {
    let now: JSONValue = .string(context.now.text)
    var former: [ExactText: JSONValue] = [:]
    for condition in old.array(at: "status", "conditions") {
      former[ExactText(condition.string(at: "type"))] = condition
    }
    new.updateIfPresent("status") { status in
      status.updateEach("conditions") { condition in
        condition.setDefault("lastUpdateTime", now)
        guard !condition.hasValue(at: "lastTransitionTime") else { return }
        let before = former[ExactText(condition.string(at: "type"))]
        if let before, before.string(at: "status") == condition.string(at: "status"),
          let moment = before.optionalValue(at: "lastTransitionTime")
        {
          condition["lastTransitionTime"] = moment
        } else {
          condition["lastTransitionTime"] = now
        }
      }
    }
  }

  static func check(_ object: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    // Requests from before certificates.k8s.io/v1 may have empty and repeated types.
    let stored = old.array(at: "status", "conditions").map { $0.string(at: "type") }
    let (allowsEmpty, allowsRepeats) = (stored.contains(""), Set(stored).count < stored.count)
    var seen: Set<ExactText> = []
    let conditions = object.array(at: "status", "conditions")
    for (index, condition) in conditions.enumerated() {
      let path = path.index(index)
      let type = condition.string(at: "type")
      let status = condition.string(at: "status")
      if type.isEmpty, !allowsEmpty { errors.required(path.child("type"), "") }
      let final = decisions.contains(type) || type == "Failed"
      let allowed = final ? ["True"] : ["False", "True", "Unknown"]
      Checks.requiredOneOf(status, allowed, path.child("status"), &errors)
      if !seen.insert(ExactText(type)).inserted, !allowsRepeats {
        errors.duplicate(path.child("type"), .string(type))
      }
    }
    if decisions.allSatisfy({ seen.contains(ExactText($0)) }) {
      let last = conditions.last { decisions.contains($0.string(at: "type")) }
      errors.invalid(path, last?["type"] ?? .null, "Approved and Denied conditions are mutually exclusive")
    }
  }

  static func checkUpdate(
    _ new: JSONValue, _ old: JSONValue, _ subresource: String, _ errors: inout FieldErrors
  ) {
    let certificate = FieldPath("status").child("certificate")
    let before = old.string(at: "status", "certificate")
    let after = new.string(at: "status", "certificate")
    if before != after && !before.isEmpty {
      errors.forbidden(certificate, "updates may not modify existing certificate content")
    }
    if before != after, !after.isEmpty, let problem = CertificateContents.problem(ofIssued: after) {
      errors.invalid(certificate, "<certificate data>", problem)
    }
    for type in decisions + ["Failed"] {
      let had = old.array(at: "status", "conditions").filter { $0.string(at: "type") == type }
      let has = new.array(at: "status", "conditions").filter { $0.string(at: "type") == type }
      if had.count > has.count {
        errors.forbidden(path, "updates may not remove a condition of type \"\(type)\"")
      } else if has.count > had.count, type != "Failed", subresource != "approval" {
        errors.forbidden(path, "updates may not add a condition of type \"\(type)\"")
      }
    }
  }
}
