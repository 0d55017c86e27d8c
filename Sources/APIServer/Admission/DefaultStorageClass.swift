internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Claims that don't name a class get the default one. An empty name is a choice too, and stays.
struct DefaultStorageClass: AdmissionPlugin {
  static let classes = GroupResource(group: "storage.k8s.io", resource: "storageclasses")
  static let oldAnnotation = "volume.beta.kubernetes.io/storage-class"

  let reader: any ObjectReader

  var resources: [GroupResource]? { [.claims] }

  func mutate(_ claim: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, !claim.hasValue(at: "spec", "storageClassName"),
      claim.annotations[Self.oldAnnotation] == nil
    else { return }
    let marks = [
      "storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class",
    ]
    guard let name = try await DefaultClass.find(Self.classes, marks: marks, reader) else { return }
    claim.set("spec", "storageClassName", to: .string(name))
  }
}
