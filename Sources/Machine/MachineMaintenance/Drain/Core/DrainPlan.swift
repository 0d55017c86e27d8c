internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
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
  var masters: MembershipView?

  /// Those of a DaemonSet and static ones would return at once.
  var podsToEvict: [Pod] {
    pods.filter { !$0.isTerminal && !$0.json.isMirrorPod && $0.controller?.kind != "DaemonSet" }
  }

  /// A drain marks the Node long before the settings, and with `--force` may never mark those.
  private var view: MembershipView? {
    var view = masters
    view?.drained.formUnion(nodes.filter { DrainState(node: $0.json) != nil }.map(\.name))
    return view
  }

  var successors: [ClusterSettings.Master] { view?.successors(of: name) ?? [] }

  /// Such a master would stop its servers only after its upgrade. No release before 0.3.0 has `tern machine`.
  var isOutdatedMaster: Bool {
    guard masters != nil, let node = nodes.first(where: { $0.name == name }) else { return false }
    return UpgradeAnnotations(node: node.json).running?.hasPrefix("0.3.") == true
  }

  var objections: [String] { [quorumObjection].compactMap(\.self) + podObjections }

  var quorumObjection: String? { view?.objection(toStopping: name) }

  /// Only taints count. Resources, affinities and volumes are the scheduler's business.
  var podObjections: [String] {
    let others = nodes.filter { $0.name != name && $0.isReady && !$0.spec.unschedulable }
    return podsToEvict.filter { !$0.isDeleting }.compactMap { pod -> String? in
      guard pod.controller != nil else { return "pod \(pod.key) has no controller, so nothing replaces it" }
      let hasPlace = others.contains { pod.spec.tolerations.firstUntolerated(of: $0.spec.taints) == nil }
      return hasPlace ? nil : "no other node takes pod \(pod.key)"
    }
  }
}
