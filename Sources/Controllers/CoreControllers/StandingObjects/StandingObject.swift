internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// An object that each namespace has.
struct StandingObject: Sendable {
  let resource: GroupVersionResource
  let name: String
  /// The object as it should be, from the one that is there or nil; nil where that one will do.
  let wanted: @Sendable (JSONValue?) -> JSONValue?

  /// As whom pods run that name nobody.
  static let serviceAccount = StandingObject(resource: .serviceAccounts, name: "default") { there in
    there == nil ? ["apiVersion": "v1", "kind": "ServiceAccount", "metadata": ["name": "default"]] : nil
  }

  /// By which pods know the API server. `authorities` is PEM.
  static func rootCertificate(_ authorities: String) -> StandingObject {
    let name = "kube-root-ca.crt"
    let data: JSONValue = ["ca.crt": .string(authorities)]
    let annotation = "kubernetes.io/description"
    return StandingObject(resource: .configMaps, name: name) { there in
      var object: JSONValue =
        there ?? ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)]]
      let isDescribed = !(object.annotations[annotation]?.string ?? "").isEmpty
      if there != nil, isDescribed, object["data"] == data { return nil }
      object["data"] = data
      object.set("metadata", "annotations", annotation, to: .string(description))
      return object
    }
  }

  private static let description =
    "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the "
    + "internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes "
    + "clusters."
}
