internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

extension CertificateSigningRequest {
  /// Queues share a controller among the namespaces of their keys. A request has none, so its requester stands in,
  /// and a flood from one user does not delay the certificates of nodes.
  var queueKey: ObjectKey { ObjectKey(namespace: spec.username, name: name) }
}

extension Watches {
  /// Each change of a request queues its `queueKey`.
  mutating func reconcileSigningRequests() {
    watch(CertificateSigningRequest.self) { old, new, _ in (new ?? old).map { [$0.queueKey] } ?? [] }
  }
}

extension Cache {
  func signingRequest(queuedAs key: ObjectKey) -> CertificateSigningRequest? {
    // Another user may have reused the name of a deleted request, which then has another key.
    get(CertificateSigningRequest.self, name: key.name).flatMap { $0.queueKey == key ? $0 : nil }
  }
}
