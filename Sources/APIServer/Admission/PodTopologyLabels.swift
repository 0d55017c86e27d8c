internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// A pod that comes to a node gets labels that say in which zone and region it is.
struct PodTopologyLabels: AdmissionPlugin {
  let reader: any ObjectReader

  var resources: [GroupResource]? { [.pods, .core("bindings")] }

  /// `object` is the pod, or the binding that will tell it its labels.
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation || request.scope.subresource == "binding" else { return }
    let name =
      object.kind == "Binding" ? object.string(at: "target", "name") : object.string(at: "spec", "nodeName")
    guard !name.isEmpty else { return }
    let labels = try await reader.labels(.nodes, name: name)
    for key in ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"] {
      if let value = labels[key] { object.set("metadata", "labels", key, to: .string(value)) }
    }
  }
}
