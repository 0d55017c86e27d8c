internal import Catalog
package import KubeObject
package import KubeSchema

/// StorageObjectInUseProtection: storage objects are created with a finalizer that keeps them while they are in use.
/// The protection controllers remove it. An API server runs them itself while no controller manager does.
package struct StorageProtection: AdmissionPlugin {
  private static let finalizers: [GroupResource: JSONValue] = [
    .claims: "kubernetes.io/pvc-protection",
    .core("persistentvolumes"): "kubernetes.io/pv-protection",
    GroupResource(group: "storage.k8s.io", resource: "volumeattributesclasses"):
      "kubernetes.io/vac-protection",
  ]

  package init() {}

  package var resources: [GroupResource]? { Array(Self.finalizers.keys) }

  package func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let finalizer = Self.finalizers[request.scope.resource] else { return }
    let present = object.array(at: "metadata", "finalizers")
    if !present.contains(finalizer) {
      object.set("metadata", "finalizers", to: .array(present + [finalizer]))
    }
  }
}
