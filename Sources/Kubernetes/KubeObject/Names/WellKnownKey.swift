/// Keys of labels, taints and annotations that one component writes and others read.
package enum WellKnownKey {
  /// The label and the taint of a master's Node.
  package static let controlPlane = "node-role.kubernetes.io/control-plane"
  /// On the EndpointSlice `default/kubernetes`: the API servers whose connections the nodes' proxies are to reset.
  package static let failedEndpoints = "tern.dev/failed-endpoints"
  /// A label with the value `true` on a Node that runs no containers.
  package static let simulated = "tern.dev/simulated"
  /// On an API server's identity Lease: the names in its serving certificate.
  package static let servingNames = "tern.dev/serving-names"
  /// On a Node: its machine's power state, for the cloud controller manager.
  package static let machineState = "tern.dev/machine-state"
  /// On a Node: the controller that assigns pod ranges changes it to make earlier writes conflict.
  package static let podCIDRFence = "tern.dev/pod-cidr-fence"
  /// The label of the pods that create and delete local-path volumes.
  package static let localPathVolume = "tern.dev/local-path-volume"
  /// The provisioner's name in the StorageClass and the annotations of local-path volumes.
  package static let localPathProvisioner = "tern.dev/local-path"
}

/// The query parameters that Tern adds to lists and watches. Other API servers ignore them.
package enum WellKnownParameter {
  package static let catchUp = "tern.dev/catchUp"
  package static let nodeRange = "tern.dev/nodeRange"
  package static let noManagedFields = "tern.dev/noManagedFields"
  package static let onlyAddresses = "tern.dev/onlyAddresses"
  package static let onlyOwnership = "tern.dev/onlyOwnership"
}
