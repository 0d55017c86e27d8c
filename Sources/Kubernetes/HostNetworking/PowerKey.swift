package import KubeTypes

/// The annotations of a Node for `tern reboot` and `tern shutdown`. docs/internals/machines.md explains them.
package enum PowerKey {
  /// The machine's own `PowerReport`.
  package static let report = "tern.dev/power-report"
  /// A command's `PowerRequest`. A node can remove it, but not write it.
  package static let request = "tern.dev/power-request"
  /// The ID of the boot that ends with the whole cluster's.
  package static let shutdown = "tern.dev/shutdown"
  /// How long the active controller manager leaves `shutdown` on the Node of a machine that does not return.
  package static let returnTime = Duration.seconds(15 * 60)
}

extension Node {
  /// Its machine goes off with the whole cluster, or has not returned from that yet. Its pods wait for it.
  package var isInClusterShutdown: Bool { annotations[PowerKey.shutdown] != nil }
}
