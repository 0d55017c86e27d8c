internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Ingresses that don't name a class get the default one.
struct DefaultIngressClass: AdmissionPlugin {
  private static let group = "networking.k8s.io"

  let reader: any ObjectReader

  var resources: [GroupResource]? { [GroupResource(group: Self.group, resource: "ingresses")] }

  func mutate(_ ingress: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, !ingress.hasValue(at: "spec", "ingressClassName"),
      ingress.annotations["kubernetes.io/ingress.class"] == nil
    else { return }
    let classes = GroupResource(group: Self.group, resource: "ingressclasses")
    let marks = ["ingressclass.kubernetes.io/is-default-class"]
    guard let name = try await DefaultClass.find(classes, marks: marks, reader) else { return }
    ingress.set("spec", "ingressClassName", to: .string(name))
  }
}
