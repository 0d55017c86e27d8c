/// The topology manager (KEP-693): it chooses the NUMA nodes from which a container gets its CPUs and devices.
///
/// The choice is a set of nodes that every resource prefers. For example, if both nodes have two free CPUs and only
/// node 1 has a free GPU, the CPUs prefer {0} and {1}, the GPU prefers {1}, and the container gets node 1. If node 1
/// had no free CPUs, there would be no such set, and only `best-effort` would admit the pod.
package struct TopologyPolicy: Sendable {
  package enum Mode: String, CaseIterable, Sendable {
    case bestEffort = "best-effort"
    case restricted
    case singleNode = "single-numa-node"
  }

  /// Upstream's limit, because every subset of the nodes is tried.
  package static let maxNodes = 8

  /// All containers of a pod get the same nodes.
  package var alignsWholePods = false
  package var prefersClosestNodes = false
  let nodes: NUMANodes
  private let mode: Mode
  private let distances: [Int: [Int: Int]]

  /// Returns nil if the machine has too many nodes.
  package init?(_ mode: Mode, on machine: MachineTopology) {
    (self.mode, nodes, distances) = (mode, NUMANodes(ids: machine.nodes), machine.distances)
    guard nodes.count == machine.nodes.count, nodes.count <= Self.maxNodes else { return nil }
  }

  /// Returns nil if the pod is to be rejected.
  func choose(_ hints: [TopologyHints]) -> NUMANodes? {
    guard let first = hints.first else { return nodes }
    let preferred = hints.reduce(first.preferred) { $0.intersection($1.preferred) }
    switch mode {
    case .singleNode: return best(of: preferred.filter { $0.count == 1 })
    case .restricted: return best(of: preferred)
    case .bestEffort: return best(of: preferred) ?? compromise(hints.map(\.possible)) ?? nodes
    }
  }

  /// An intersection of one hint of each resource. If possible it has as many nodes as the most demanding resource
  /// needs, and otherwise rather fewer than more.
  private func compromise(_ hints: [Set<NUMANodes>]) -> NUMANodes? {
    var merged: Set = [nodes]
    for possible in hints where !possible.isEmpty {
      merged = Set(merged.flatMap { possible.map($0.intersection) }).filter { !$0.isEmpty }
    }
    let needed = hints.compactMap { $0.map(\.count).min() }.max() ?? 0
    let width = merged.map(\.count).filter { $0 <= needed }.max() ?? 0
    return best(of: merged.filter { $0.count >= width })
  }

  private func best(of candidates: Set<NUMANodes>) -> NUMANodes? {
    let ranks = candidates.map { ($0.count, prefersClosestNodes ? totalDistance($0.ids) : 0, $0.rawValue) }
    return ranks.min(by: <).map { NUMANodes(rawValue: $0.2) }
  }

  private func totalDistance(_ ids: [Int]) -> Int {
    ids.flatMap { from in ids.compactMap { distances[from]?[$0] } }.reduce(0, +)
  }
}
