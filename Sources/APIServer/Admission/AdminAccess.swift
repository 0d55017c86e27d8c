internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// A claim may reach devices that others use only in a namespace that is labelled for it (KEP-5018). Upstream
/// asks this where claims are stored. Their specs can't be changed, so it looks at creation and at allocation.
struct AdminAccess: AdmissionPlugin {
  private static let label = "resource.kubernetes.io/admin-access"

  let reader: any ObjectReader

  var resources: [GroupResource]? {
    [.resourceClaims, GroupResource(group: "resource.k8s.io", resource: "resourceclaimtemplates")]
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let object, let path = adminAccessField(object, request) else { return }
    let scope = request.scope
    let namespace = try await reader.object(.namespaces, namespace: "", name: scope.namespace, isNewest: true)
    if namespace?.labels[Self.label]?.string == "true" { return }
    let why = "admin access to devices requires the `\(Self.label): true` label on the containing namespace"
    throw .invalid(kind: scope.served.kind.groupKind, name: scope.name, errors: [.forbidden(path, why)])
  }

  /// Returns the first field by which this write gains admin access.
  private func adminAccessField(_ object: JSONValue, _ request: AdmissionRequest) -> FieldPath? {
    if request.isCreation {
      let spec = object.optionalValue(at: "spec", "spec") ?? object.value(at: "spec")
      return spec.array(at: "devices", "requests")
        .firstIndex { ($0.optionalValue(at: "exactly") ?? $0).bool(at: "adminAccess") }
        .map { FieldPath("spec").child("devices", "requests").index($0).child("adminAccess") }
    }
    func granted(_ claim: JSONValue?) -> Int? {
      claim?.array(at: "status", "allocation", "devices", "results").firstIndex { $0.bool(at: "adminAccess") }
    }
    guard granted(request.old) == nil, let index = granted(object) else { return nil }
    return FieldPath("status").child("allocation", "devices", "results").index(index).child("adminAccess")
  }
}
