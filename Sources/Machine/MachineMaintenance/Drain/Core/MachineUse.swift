internal import KubeObject
internal import KubeTypes
internal import MachineState

/// How far a machine is taken out of use; by default not at all. A `RebootRound` stores it as JSON.
struct MachineUse: Sendable, Equatable, Codable {
  var isCordoned = false
  /// The raw value of the Node's `DrainState`.
  var drain: String?
  /// Whether the settings list it among the drained masters.
  var hasStoppedServers = false
}

extension MachineUse {
  init(_ node: Node, in settings: ClusterSettings) {
    self.init(
      isCordoned: node.spec.unschedulable, drain: DrainState(node: node.json)?.rawValue,
      hasStoppedServers: settings.drains[node.name] != nil)
  }
}
