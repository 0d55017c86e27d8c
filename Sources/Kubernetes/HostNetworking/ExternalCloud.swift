/// The names by which Tern leaves Nodes to a cloud's own controller manager.
package enum ExternalCloud {
  /// For the kubelet, and for Tern's cloud controller manager.
  package static let flag = "--cloud-provider=external"
  /// A kubelet with the flag registers its Node with this taint, which the manager removes.
  package static let uninitializedTaint = "node.cloudprovider.kubernetes.io/uninitialized"
  /// Tern's manager never initializes a Node with this label, because a provider ID cannot be changed afterwards.
  package static let label = "tern.dev/external-cloud-provider"
}
