internal import HostNetworking
internal import KubeObject
internal import KubeSchema
internal import MachineState

/// What a Node must not keep after a restore or a recovery.
///
/// A node sends no pings for a fencing promise that it has withdrawn since, so it could be fenced alive. The taint stays,
/// because the boot that it names has ended in any case.
package enum RestoredNode {
  package static let keyPrefix = "/registry/minions/"

  /// Edits a value of the store, before any controller can act on it. Returns nil if it needs no change or cannot be
  /// decoded, as when it is encrypted.
  package static func withoutFencing(_ stored: [UInt8]) throws -> [UInt8]? {
    guard let envelope = try? Protobuf.open(stored) else {
      return (try? JSONValue.parse(stored, limits: .stored)).flatMap(removingAnnotations)?.encoded()
    }
    guard let type = Schema.shared.type(of: envelope.kind),
      let node = try? Protobuf.decode(stored[envelope.raw], as: type)
    else { return nil }
    return try removingAnnotations(of: node).map {
      try Protobuf.envelope($0, kind: envelope.kind, type: type)
    }
  }

  private static func hasFencing(_ node: JSONValue) -> Bool {
    FencingKey.annotations.contains { node.annotations[$0] != nil }
  }

  private static func removingAnnotations(of node: JSONValue) -> JSONValue? {
    guard hasFencing(node) else { return nil }
    var edited = node
    for key in FencingKey.annotations { edited["metadata"]?["annotations"]?[key] = nil }
    return edited
  }

  /// Returns a merge patch, or nil if none is needed. `master` is the name of the one that the cluster now has.
  static func patch(for node: JSONValue, master: String) -> JSONValue? {
    var patch: JSONValue = [:]
    if hasFencing(node) {
      for key in FencingKey.annotations { patch.set("metadata", "annotations", key, to: .null) }
    }
    if node.name == master, node.annotations[DrainState.annotation] != nil {
      patch.set("metadata", "annotations", DrainState.annotation, to: .null)
      patch.set("spec", "unschedulable", to: false)
    }
    guard patch["metadata"] != nil else { return nil }
    return patch
  }
}
