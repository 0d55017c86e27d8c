internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Each zone's share of the cluster's allocatable CPU, which stands for its share of the traffic.
struct ZoneShares: Sendable {
  /// What one node contributes.
  struct Contribution: Equatable {
    let zone: String?
    let milliCPU: Double

    /// Fails for nodes that run no workloads: those that are not ready, those of the control plane, and an arbiter.
    init?(_ node: Node) {
      let labels = node.labels
      guard labels[WellKnownKey.controlPlane] == nil,
        labels["node-role.kubernetes.io/master"] == nil, !node.isArbiter,
        node.readyCondition?.status == .true
      else { return nil }
      zone = node.zone
      milliCPU = Double(node.status.allocatable["cpu"]?.milliValue ?? 0)
    }
  }

  /// Sorted by zone. Empty if there are fewer than two zones, or if a node lacks its zone or its CPU.
  let shares: [(zone: String, share: Double)]

  init(_ nodes: [Node]) {
    var cpus: [String: Double] = [:]
    var total = 0.0
    for node in nodes.compactMap(Contribution.init) {
      guard let zone = node.zone, node.milliCPU > 0 else {
        shares = []
        return
      }
      cpus[zone, default: 0] += node.milliCPU
      total += node.milliCPU
    }
    shares = cpus.count < 2 ? [] : cpus.sorted { $0.key < $1.key }.map { ($0.key, $0.value / total) }
  }
}

extension Node {
  var zone: String? { labels[NetworkLabel.zone].flatMap { $0.isEmpty ? nil : $0 } }
}
