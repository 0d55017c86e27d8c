/// What the host of a kubelet can do for a pod beside running its containers. The defaults are those of `tern kubelet`.
package struct HostCapabilities: Sendable {
  /// It provides the devices behind resource claims itself, so no DRA driver is called.
  package var assignsDevices = false

  package init() {}
}
