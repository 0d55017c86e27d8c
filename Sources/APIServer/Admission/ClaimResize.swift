internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Claims grow only where their storage class says that volumes can (PersistentVolumeClaimResize).
struct ClaimResize: AdmissionPlugin {
  let reader: any ObjectReader

  var resources: [GroupResource]? { [.claims] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.operation == .update, request.scope.subresource.isEmpty, let new = object,
      let old = request.old, let wanted = size(new), let held = size(old), held < wanted
    else { return }
    if old.string(at: "status", "phase") != "Bound" {
      throw request.forbidden(new, "Only bound persistent volume claims can be expanded")
    }
    let name = storageClass(new)
    if !name.isEmpty, exactly(name, storageClass(old)) {
      let found = try await reader.object(
        DefaultStorageClass.classes, namespace: "", name: name, isNewest: false)
      if found?["allowVolumeExpansion"]?.bool == true { return }
    }
    throw request.forbidden(
      new,
      "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must "
        + "support resize")
  }

  private func size(_ claim: JSONValue) -> Quantity? {
    Quantity(claim.string(at: "spec", "resources", "requests", "storage"))
  }

  private func storageClass(_ claim: JSONValue) -> String {
    claim.annotations[DefaultStorageClass.oldAnnotation]?.string
      ?? claim.string(at: "spec", "storageClassName")
  }
}
