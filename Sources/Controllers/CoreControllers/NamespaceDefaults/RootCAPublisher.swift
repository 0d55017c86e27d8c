internal import ControllerRuntime
internal import KubeTypes

/// Publishes the CA bundle with which pods verify the API server as a ConfigMap in every namespace.
struct RootCAPublisher: NamespaceDefaultController {
  typealias Step = Never

  static let objectName = "kube-root-ca.crt"

  let name = "root-ca-certificate-publisher-controller"
  let serviceAccount = "root-ca-cert-publisher"
  let queueName = "root_ca_cert_publisher"
  /// The CA certificates in PEM.
  let caBundle: String

  func complete(_ configMap: inout ConfigMap) {
    let data: FieldMap<String> = ["ca.crt": caBundle]
    let annotation = "kubernetes.io/description"
    guard configMap.data != data || (configMap.annotations[annotation] ?? "").isEmpty else { return }
    configMap.data = data
    configMap.metadata.annotations[annotation] = Self.description
  }

  private static let description =
    "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the "
    + "internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes "
    + "clusters."
}
