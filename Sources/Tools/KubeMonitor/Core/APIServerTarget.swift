package import KubeClient

/// An API server whose readiness is probed, with the credentials of the kubeconfig.
package struct APIServerTarget: Equatable, Sendable {
  package var name: String?
  package var address: ServerAddress

  package init(name: String? = nil, address: ServerAddress) {
    self.name = name
    self.address = address
  }
}
