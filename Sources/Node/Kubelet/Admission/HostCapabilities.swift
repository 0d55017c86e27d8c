/// What the host of a kubelet can do for a pod beside running its containers. The kubelet rejects a pod that
/// needs more. The defaults are those of `tern kubelet`.
package struct HostCapabilities: Sendable {
  /// It also mounts CSI, image and network volumes, and persistent volumes that are not a path on the node.
  package var mountsAllVolumeTypes = false
  /// It provides the devices behind resource claims and extended resources.
  package var assignsDevices = false
  /// It runs pods with `hostUsers: false` (KEP-127).
  package var hasUserNamespaces = false

  package init() {}
}
