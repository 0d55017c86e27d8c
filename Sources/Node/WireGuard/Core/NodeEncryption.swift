internal import HostNetworking
package import KubeObject
package import KubeTypes

/// How far one node is with the cluster's setting, as `tern settings` and the doctor judge it from the Node.
package struct NodeEncryption: Equatable, Sendable {
  package enum Obstacle: Equatable, Sendable {
    /// The node has tried, and says why it has failed.
    case failed(String)
    case notReady
    /// Its node network has not responded to the setting.
    case unresponsive
    case unprovenKey
    case unreached([String])
  }

  package var name: String
  package var isReady: Bool
  package var report: EncryptionReport
  /// Nil unless it is proven.
  package var key: String?
  package var podRanges: [CIDR]

  /// Nil for an arbiter and for a simulated node. No pod's packets go there.
  package init?(_ node: Node) {
    guard Self.hasPods(node) else { return nil }
    (name, report, podRanges) = (node.name, EncryptionReport(node), node.podRanges)
    isReady = node.status.conditions.contains { $0.type == "Ready" && $0.status == .true }
    key = report.key(of: node.name)
  }

  package static func hasPods(_ node: Node) -> Bool {
    !node.isArbiter && node.labels[WellKnownKey.simulated] != "true"
  }

  /// Nil if the node has reached this state.
  package func obstacle(to state: PodEncryption) -> Obstacle? {
    guard report.state == state else { return isReady ? .unresponsive : .notReady }
    guard state != .off else { return nil }
    if let problem = report.problem { return .failed(problem) }
    if key == nil { return .unprovenKey }
    guard state == .preparing else { return nil }
    guard isReady else { return .notReady }
    return report.unreached.isEmpty ? nil : .unreached(report.unreached)
  }
}

extension NodeEncryption.Obstacle {
  /// A clause that follows the node's name, and sentences with the cure. Nodes write a part of them.
  package var explanation: (cause: String, cure: String) {
    switch self {
    case .failed(let problem):
      let parts = problem.split(separator: "\n", maxSplits: 1).map(String.init)
      return (
        "cannot set up WireGuard: \(parts.first ?? "")",
        parts.count > 1 ? parts[1] : "`journalctl -u tern` there has more."
      )
    case .notReady: return ("is not ready", "Start it or, if the machine is gone, delete its Node.")
    case .unresponsive:
      return (
        "has not followed the setting, so it runs an earlier release of Tern or no `tern node-network`",
        "Install this release there, and run `tern upgrade`."
      )
    case .unprovenKey:
      return (
        "has no key that is proven to be its own",
        "Its node network restores the annotations while it runs. Find out who has changed them."
      )
    case .unreached(let names):
      return (
        "gets no WireGuard handshake with \(names.joined(separator: ", "))",
        "Allow UDP port \(PodEncryption.port) between them. Of two nodes, at least one must be reachable from the other."
      )
    }
  }
}
