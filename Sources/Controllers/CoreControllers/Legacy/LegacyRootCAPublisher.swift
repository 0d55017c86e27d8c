internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Publishes the CA bundle with which pods verify the API server as a ConfigMap in every namespace.
struct LegacyRootCAPublisher: LegacyNamespaceDefaultController {
  let resource = GroupVersionResource.configMaps
  let name = "kube-root-ca.crt"
  /// The CA certificates in PEM.
  let caBundle: String

  func desired(_ existing: JSONValue?) -> JSONValue? {
    let data: JSONValue = ["ca.crt": .string(caBundle)]
    let annotation = "kubernetes.io/description"
    var object: JSONValue =
      existing ?? ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)]]
    let isDescribed = !(object.annotations[annotation]?.string ?? "").isEmpty
    if existing != nil, isDescribed, object["data"] == data { return nil }
    object["data"] = data
    object.set("metadata", "annotations", annotation, to: .string(Self.description))
    return object
  }

  private static let description =
    "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the "
    + "internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes "
    + "clusters."
}
