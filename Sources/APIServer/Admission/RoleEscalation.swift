internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Roles and bindings give nobody more than who writes them has.
struct RoleEscalation: AdmissionPlugin {
  let check: EscalationCheck

  var resources: [GroupResource]? {
    ["roles", "clusterroles", "rolebindings", "clusterrolebindings"].map {
      GroupResource(group: "rbac.authorization.k8s.io", resource: $0)
    }
  }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    var attributes = request.attributes
    if !request.isNamedByPath { attributes.name = "" }
    try await check.check(object, old: request.old, attributes)
  }
}
