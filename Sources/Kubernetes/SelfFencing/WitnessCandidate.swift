internal import Bytes
internal import HostNetworking
internal import KubeObject
package import KubeTypes
internal import NodeLiveness
internal import Primitives

/// A node that can be a witness, if it responds to pings.
package struct WitnessCandidate: Sendable {
  /// Of masters, and of other nodes.
  private static let maxProbed = 6

  package let witness: FencingPromise.Witness
  let isMaster: Bool

  /// The best come first. A hash spreads the duty over the cluster.
  package static func ranked(_ nodes: [Node], for name: String) -> [WitnessCandidate] {
    var found: [(rank: UInt64, candidate: WitnessCandidate)] = []
    for node in nodes where node.name != name && node.isReady {
      // A `tern node-network` that reports on its neighbors also acts as a witness.
      guard node.annotations[NeighborReport.annotation] != nil, let address = node.ipAddresses.first else {
        continue
      }
      let candidate = WitnessCandidate(
        witness: FencingPromise.Witness(name: node.name, address: address),
        isMaster: node.labels[WellKnownKey.controlPlane] != nil || node.isArbiter)
      let pair = "\(name) \(node.name)"
      found.append((SplitMix64.mixed(FNV1a.hash64(pair.utf8)), candidate))
    }
    let all = found.sorted { $0.rank < $1.rank }.map(\.candidate)
    let (masters, others) = (all.filter(\.isMaster), all.filter { !$0.isMaster })
    return Array(others.prefix(maxProbed)) + Array(masters.prefix(maxProbed))
  }

  /// Returns nil if no promise can be made. `responding` has the order of `ranked`.
  package static func choose(from responding: [WitnessCandidate], allowsOnlyMasters: Bool)
    -> [FencingPromise.Witness]?
  {
    let chosen = responding.prefix(FencingPromise.witnessCounts.upperBound)
    guard FencingPromise.witnessCounts.contains(chosen.count),
      allowsOnlyMasters || chosen.contains(where: { !$0.isMaster })
    else { return nil }
    return chosen.map(\.witness)
  }
}
