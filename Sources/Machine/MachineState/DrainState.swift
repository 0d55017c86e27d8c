package import KubeObject

/// How far `tern drain` has come. A Node has it as an annotation, and the settings have it for a master's servers.
package enum DrainState: String, Sendable {
  case draining, drained

  package static let annotation = "tern.dev/drain"
  /// What a drained master does not run. Its member goes on, so the quorum is at risk only while the machine is off.
  package static let stoppedRoles: [MachineConfiguration.Role] = [
    .balance, .scheduler, .controllerManager, .cloudControllerManager, .apiserver,
  ]

  /// Nil also after `kubectl uncordon`, which leaves the annotation.
  package init?(node: JSONValue) {
    guard node["spec"]?["unschedulable"] == true else { return nil }
    self.init(rawValue: node.string(at: "metadata", "annotations", Self.annotation))
  }
}
