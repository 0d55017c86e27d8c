/// Keys of labels, taints and annotations that one component writes and others read.
package enum WellKnownKey {
  /// The label and the taint of a master's Node.
  package static let controlPlane = "node-role.kubernetes.io/control-plane"
  /// On the EndpointSlice `default/kubernetes`: the API servers whose connections the nodes' proxies are to reset.
  package static let failedEndpoints = "tern.dev/failed-endpoints"
}
