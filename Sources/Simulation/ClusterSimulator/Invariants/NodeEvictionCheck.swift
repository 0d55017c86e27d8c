internal import InMemoryCluster
internal import KubeTypes

/// A node is declared silent only if it was silent while the control plane was up, and the node controller evicts
/// pods only from such a node, or from one that has itself reported that it is not ready. So no eviction follows from an outage.
///
/// The time for which a leader was paused is no silence of the nodes.
struct NodeEvictionCheck: WriteCheck {
  /// A watch may keep a heartbeat from the controller for the rest of the Lease's duration.
  private static let minimumSilence = Machines.leaseDuration - .seconds(7)

  /// All in `World.activeTime`, by the node's name.
  private var heartbeats: [String: Duration] = [:]
  private var silenceEnds: [String: Duration] = [:]
  private var failedNodes: Set<String> = []
  /// When each of the failed nodes became ready again, if it still is.
  private var recoveries: [String: Duration] = [:]

  mutating func noteHeartbeat(of node: String, at time: Duration) {
    if time - (heartbeats[node] ?? time) >= Self.minimumSilence { silenceEnds[node] = time }
    heartbeats[node] = time
  }

  mutating func check(_ write: Write, in audit: Audit) {
    if case .node(let name) = write.author, Self.readiness(of: write.change.views(Node.self)?.new) == .false {
      failedNodes.insert(name)
    }
    if let (old, node) = write.change.views(Node.self), let node {
      if Self.readiness(of: node) != .true {
        recoveries[node.name] = nil
      } else if Self.readiness(of: old) != .true {
        recoveries[node.name] = audit.world.activeTime
      }
    }
    guard write.author == .controller("node-controller") else { return }
    if let (old, node) = write.change.views(Node.self), let node, Self.isUnknown(node), !Self.isUnknown(old) {
      audit.world.reach(.nodeDeclaredSilent)
      failedNodes.insert(node.name)
      let now = audit.world.activeTime
      let silence = now - (heartbeats[node.name] ?? .zero)
      let wasSilent = silenceEnds[node.name].map { now - $0 <= History.window } ?? false
      guard silence < Self.minimumSilence, !wasSilent else { return }
      audit.world.violate(
        .nodeEviction,
        "\(node.name) was declared silent after \(silence.text) in which the control plane was up",
        about: node.name)
    }
    guard write.beginsDeletion, let pod = write.pod.old else { return }
    audit.world.reach(.taintEviction)
    let hasRecovered = recoveries[pod.node].map { audit.world.activeTime - $0 > History.window } ?? false
    guard !failedNodes.contains(pod.node) || hasRecovered else { return }
    audit.world.violate(
      .nodeEviction, "pod \(pod.name) was evicted from \(pod.node), which was neither silent nor unready")
  }

  private static func isUnknown(_ node: Node?) -> Bool { readiness(of: node) == .unknown }

  private static func readiness(of node: Node?) -> ConditionStatus? {
    node?.status.conditions.first { $0.type == "Ready" }?.status
  }
}
