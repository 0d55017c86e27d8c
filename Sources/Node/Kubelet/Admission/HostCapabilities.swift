/// What the host of a kubelet can do for a pod beside running its containers. A pod that needs more waits. The
/// defaults are those of `tern kubelet`.
package struct HostCapabilities: Sendable {
  /// It provides the devices behind resource claims.
  package var assignsDevices = false

  package init() {}
}
