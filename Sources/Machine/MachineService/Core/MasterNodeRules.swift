internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import MachineState

/// The label and the taint of a master's Node.
enum MasterNodeRules {
  /// Returns the first of these Nodes that is no master. That of a master which is joining has no label yet, and
  /// the settings may not list it yet, but it has the taint.
  static func firstWorker(among unlabelled: [Node], _ settings: ClusterSettings) -> String? {
    unlabelled.first { node in
      !node.isArbiter && !settings.masters.contains { $0.name == node.name }
        && !node.spec.taints.contains { $0.key == MachinePlan.controlPlaneKey }
    }?.name
  }

  /// Returns a merge patch, or nil if the Node is as it should be. It fails if the Node has changed since.
  static func patch(for node: Node, pods: ClusterSettings.PodsOnMasters, hasWorker: Bool) -> JSONValue? {
    let key = MachinePlan.controlPlaneKey
    let wantsTaint = pods == .never || (pods == .auto && hasWorker)
    let others = node.spec.taints.filter { $0.key != key || $0.effect != "NoSchedule" }
    let hasTaint = others.count < node.spec.taints.count
    guard hasTaint != wantsTaint || node.labels[key] == nil else { return nil }
    var patch: JSONValue = ["metadata": ["resourceVersion": .string(node.metadata.resourceVersion)]]
    patch.set("metadata", "labels", key, to: .string(node.labels[key] ?? ""))
    let own: [JSONValue] = wantsTaint ? [["key": .string(key), "effect": "NoSchedule"]] : []
    patch.set("spec", "taints", to: .array(others.map(\.json) + own))
    return patch
  }
}
