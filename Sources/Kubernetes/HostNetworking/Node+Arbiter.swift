internal import KubeObject
package import KubeTypes

extension Node {
  /// With the value `true`, it marks the Node of an arbiter. That is also the key of its taint.
  package static let arbiterLabel = "tern.dev/arbiter"

  /// An arbiter has a Node so that it can report on its neighbors. It has no container runtime and no pod network.
  package var isArbiter: Bool { labels[Self.arbiterLabel] == "true" }
}
