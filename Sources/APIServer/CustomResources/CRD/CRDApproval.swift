internal import KubeObject
internal import ValidationCore

/// Groups of Kubernetes' own need a reviewer's word (KEP-1111), which an annotation gives.
enum CRDApproval {
  enum State { case missing, bypassed, approved, invalid }

  private static let annotation = "api-approved.kubernetes.io"
  private static let rule = "protected groups must have approval annotation \"\(annotation)\""
  private static let more = ", see https://github.com/kubernetes/enhancements/pull/1111"

  static func isProtected(_ group: String) -> Bool {
    ["k8s.io", "kubernetes.io"].contains { group == $0 || group.hasSuffix("." + $0) }
  }

  static func state(of object: JSONValue) -> (state: State, reason: String) {
    let value = object.string(at: "metadata", "annotations", annotation)
    if value.isEmpty { return (.missing, rule + more) }
    if value.hasPrefix("unapproved") { return (.bypassed, "not approved: \(goQuoted(value))") }
    let parts = value.split(separator: "/", omittingEmptySubsequences: false)
    if parts.count > 2, parts[0].utf8.count > 1, parts[0].hasSuffix(":"), parts[1].isEmpty, !parts[2].isEmpty
    {
      return (.approved, "approved in \(value)")
    }
    return (.invalid, rule + " with either a URL or a reason starting with \"unapproved\"" + more)
  }

  static func check(_ object: JSONValue, old: JSONValue?, _ errors: inout FieldErrors) {
    guard isProtected(object.string(at: "spec", "group")) else { return }
    let (state, reason) = state(of: object)
    if let old, self.state(of: old).state == state { return }
    let path = FieldPath("metadata").child("annotations").key(annotation)
    switch state {
    case .missing: errors.required(path, reason)
    case .invalid:
      errors.invalid(path, .string(object.string(at: "metadata", "annotations", annotation)), reason)
    case .approved, .bypassed: return
    }
  }
}
