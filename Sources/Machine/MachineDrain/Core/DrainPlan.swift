internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import MachineState
internal import MachineUpgrade

/// What a drain of one machine moves, and what speaks against it.
struct DrainPlan {
  var name: String
  /// All of the cluster.
  var nodes: [Node]
  /// Those on the machine.
  var pods: [Pod]
  /// Nil unless the machine is a master.
  var settings: ClusterSettings?
  /// The other masters whose member and API server work.
  var workingMasters: [String] = []

  /// Those of a DaemonSet and static ones would return at once.
  var podsToEvict: [Pod] {
    pods.filter { !$0.isTerminal && !$0.json.isMirrorPod && $0.controller?.kind != "DaemonSet" }
  }

  /// The masters that can take over. One that is drained may be switched off at any time.
  var successors: [ClusterSettings.Master] {
    guard let settings else { return [] }
    let drained = nodes.filter { DrainState(node: $0.json) != nil }.map(\.name) + Array(settings.drains.keys)
    return settings.masters.filter { workingMasters.contains($0.name) && !drained.contains($0.name) }
  }

  /// Such a master would stop its servers only after its upgrade. No release before 0.3.0 has `tern machine`.
  var isOutdatedMaster: Bool {
    guard settings != nil, let node = nodes.first(where: { $0.name == name }) else { return false }
    return UpgradeAnnotations(node: node.json).running?.hasPrefix("0.3.") == true
  }

  var objections: [String] { [quorumObjection].compactMap(\.self) + podObjections }

  var quorumObjection: String? {
    guard let settings, successors.count < settings.quorum else { return nil }
    guard settings.masters.count > 1 else {
      return "it is the only master, so the API is down while it is off"
    }
    let missing = settings.masters.filter { $0.name != name && !successors.contains($0) }.map(\.name)
    let cause = missing.isEmpty ? "" : " (down or drained: \(missing.joined(separator: ", ")))"
    return
      "the store has no quorum while it is off: that needs \(settings.quorum) of \(settings.masters.count) masters\(cause)"
  }

  /// Only taints count. Resources, affinities and volumes are the scheduler's business.
  private var podObjections: [String] {
    let others = nodes.filter { $0.name != name && $0.isReady && !$0.spec.unschedulable }
    return podsToEvict.filter { !$0.isDeleting }.compactMap { pod -> String? in
      guard pod.controller != nil else { return "pod \(pod.key) has no controller, so nothing replaces it" }
      let hasPlace = others.contains { pod.spec.tolerations.firstUntolerated(of: $0.spec.taints) == nil }
      return hasPlace ? nil : "no other node takes pod \(pod.key)"
    }
  }
}
