internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Roles and bindings give nobody more than who writes them has.
struct RoleEscalation: Sendable {
  let rules: EscalationCheck

  static func applies(to request: AdmissionRequest) -> Bool {
    request.scope.served.name.group == "rbac.authorization.k8s.io" && request.scope.served.custom == nil
  }

  func check(_ object: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    var attributes = request.attributes
    if !request.isNamedByPath { attributes.name = "" }
    try await rules.check(object, old: request.old, attributes)
  }
}
