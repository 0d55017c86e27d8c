internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Which PodCertificateRequests a kubelet may make: those that name itself, one of its pods and that pod's service
/// account, each with its present UID. Signers certify these without looking them up (KEP-4317).
struct NodePodCertificates {
  let reader: any ObjectReader
  let node: String

  /// Why the request is refused; nil where it isn't.
  func obstacle(_ object: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) -> String? {
    guard request.operation == .create, request.scope.subresource.isEmpty else {
      return "a node can only create PodCertificateRequests"
    }
    let (spec, namespace) = (object.value(at: "spec"), request.scope.namespace)
    guard exactly(spec.string(at: "nodeName"), node) else {
      return "spec.nodeName is not the requesting node \(goQuoted(node))"
    }
    // A kubelet may hear of its pod before this replica does.
    guard try await mismatch(spec, in: namespace, isNewest: false) != nil else { return nil }
    return try await mismatch(spec, in: namespace, isNewest: true)
  }

  private func mismatch(_ spec: JSONValue, in namespace: String, isNewest: Bool) async throws(APIStatus)
    -> String?
  {
    /// The object that the fields `HOLDERName` and `HOLDERUID` name.
    func named(_ holder: String, _ resource: GroupResource, in namespace: String) async throws(APIStatus)
      -> JSONValue?
    {
      let name = spec.string(at: holder + "Name")
      guard NameRules.dnsSubdomain(name).isEmpty else { return nil }
      let found = try await reader.object(resource, namespace: namespace, name: name, isNewest: isNewest)
      return found.flatMap { exactly($0.uid, spec.string(at: holder + "UID")) ? $0 : nil }
    }
    guard try await named("node", .nodes, in: "") != nil else {
      return "spec.nodeUID is not the UID of node \(goQuoted(node))"
    }
    guard let pod = try await named("pod", .pods, in: namespace),
      exactly(pod.string(at: "spec", "nodeName"), node)
    else { return "spec.podName and spec.podUID name no pod on node \(goQuoted(node))" }
    guard !pod.hasValue(at: "metadata", "annotations", "kubernetes.io/config.mirror") else {
      return "pod \(goQuoted("\(namespace)/\(pod.name)")) is a mirror pod"
    }
    guard exactly(spec.string(at: "serviceAccountName"), pod.string(at: "spec", "serviceAccountName")),
      try await named("serviceAccount", .serviceAccounts, in: namespace) != nil
    else { return "spec.serviceAccountName and spec.serviceAccountUID do not name the pod's service account" }
    return nil
  }
}
