internal import KubeObject
internal import MachineState

/// What a Node must not keep after a restore or a recovery.
enum RestoredNode {
  /// The annotations of `FencingKey`. A node sends no pings for a promise that it has withdrawn since, so it could be
  /// fenced alive. The taint stays, because the boot that it names has ended in any case.
  static let fencingKeys = [
    "tern.dev/fencing-promise", "tern.dev/fencing-request", "tern.dev/fencing-witness",
  ]

  /// Returns a merge patch, or nil if none is needed. `master` is the name of the one that the cluster now has.
  static func patch(for node: JSONValue, master: String) -> JSONValue? {
    var patch: JSONValue = [:]
    if fencingKeys.contains(where: { node.annotations[$0] != nil }) {
      for key in fencingKeys { patch.set("metadata", "annotations", key, to: .null) }
    }
    if node.name == master, node.annotations[DrainState.annotation] != nil {
      patch.set("metadata", "annotations", DrainState.annotation, to: .null)
      patch.set("spec", "unschedulable", to: false)
    }
    guard patch["metadata"] != nil else { return nil }
    return patch
  }
}
