internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// A claim may reach devices that others use only in a namespace that is labelled for it (KEP-5018). Upstream
/// asks this where claims are stored. Their specs can't be changed, so creation is all there is to look at.
struct AdminAccess: AdmissionPlugin {
  private static let group = "resource.k8s.io"
  private static let label = "resource.kubernetes.io/admin-access"

  let reader: any ObjectReader

  var resources: [GroupResource]? {
    ["resourceclaims", "resourceclaimtemplates"].map { GroupResource(group: Self.group, resource: $0) }
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation,
      let spec = object?.optionalValue(at: "spec", "spec") ?? object?.optionalValue(at: "spec")
    else { return }
    let asking = spec.array(at: "devices", "requests").firstIndex {
      ($0.optionalValue(at: "exactly") ?? $0)["adminAccess"]?.bool == true
    }
    guard let asking else { return }
    let scope = request.scope
    let namespace = try await reader.object(.namespaces, namespace: "", name: scope.namespace, isNewest: true)
    if namespace?.labels[Self.label]?.string == "true" { return }
    let path = FieldPath("spec").child("devices", "requests").index(asking).child("adminAccess")
    throw .invalid(
      kind: scope.served.kind.groupKind, name: scope.name,
      errors: [.forbidden(path, "admin access needs the label `\(Self.label): true` on the namespace")])
  }
}
