package import KubeObject

extension ClusterCredentials {
  /// The range of Services' addresses if none is configured, as in kubeadm.
  package static let defaultServiceRange = "10.96.0.0/12"

  /// Returns the hosts that every API server's certificate must name: the Service `kubernetes`, and loopback.
  /// - Parameter serviceIPs: That Service's addresses, which are the first of each range of Services.
  package static func standardHosts(serviceIPs: [IPAddress]) -> [String] {
    let names = [
      "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local",
      "localhost", "127.0.0.1", "::1",
    ]
    return names + serviceIPs.map(\.mixedText)
  }
}
