package import KubeTypes

/// The devices that a pod's claims would get on one node.
package struct DeviceChoice: Sendable {
  struct Pick: Sendable {
    var demand: DeviceDemand
    var device: PublishedDevice
  }

  /// The API's limit on `firstAvailable`.
  static let maxAlternatives = 8

  let claims: [ResourceClaim]
  let node: String
  /// In the order of the claims and their requests.
  let picks: [Pick]
  /// Each prioritized list adds 8 if its first entry was met, 7 for its second, and so on.
  package let score: Int

  /// Each claim with its `status.allocation`.
  package var allocations: [(claim: ResourceClaim, allocation: AllocationResult)] {
    claims.enumerated().map { index, claim in
      let own = picks.filter { $0.demand.claim == index }
      var allocation = AllocationResult()
      allocation.devices.results = own.map(Self.result)
      allocation.devices.config = Self.configuration(of: claim, for: own)
      allocation.nodeSelector = nodeSelector(for: own.map(\.device))
      return (claim, allocation)
    }
  }

  private static func result(_ pick: Pick) -> DeviceRequestAllocationResult {
    let id = pick.device.id
    return .with {
      ($0.request, $0.driver, $0.pool, $0.device) = (pick.demand.name, id.pool.driver, id.pool.name, id.name)
      $0.adminAccess = pick.demand.hasAdminAccess ? true : nil
      $0.tolerations = pick.demand.tolerations
    }
  }

  /// The configuration of the classes comes first, because drivers let a later entry override an earlier one.
  private static func configuration(of claim: ResourceClaim, for picks: [Pick])
    -> [DeviceAllocationConfiguration]
  {
    var demands: [DeviceDemand] = []
    for pick in picks where pick.demand !== demands.last { demands.append(pick.demand) }
    var entries: [DeviceAllocationConfiguration] = []
    var seen: Set<String> = []
    for deviceClass in demands.map(\.deviceClass) where seen.insert(deviceClass.name).inserted {
      let names = demands.filter { $0.deviceClass.name == deviceClass.name }.map(\.name)
      for config in deviceClass.spec.config {
        entries.append(.with { ($0.source, $0.requests, $0.opaque) = ("FromClass", names, config.opaque) })
      }
    }
    let met = Set(demands.flatMap { [$0.name, $0.requestName] })
    for config in claim.spec.devices.config
    where config.requests.isEmpty || !met.isDisjoint(with: config.requests) {
      entries.append(
        .with { ($0.source, $0.requests, $0.opaque) = ("FromClaim", config.requests, config.opaque) })
    }
    return entries
  }

  /// Selects the nodes that reach all of the devices. The API allows a slice's selector only one term.
  private func nodeSelector(for devices: [PublishedDevice]) -> NodeSelector? {
    var term = NodeSelectorTerm()
    if devices.contains(where: \.isNodeLocal) {
      term.matchFields = [.with { ($0.key, $0.operator, $0.values) = ("metadata.name", "In", [node]) }]
    } else {
      for other in devices.compactMap({ $0.nodeSelector?.nodeSelectorTerms.first }) {
        let (fields, labels) = (term.matchFields, term.matchExpressions)
        term.matchFields = fields + other.matchFields.filter { !fields.contains($0) }
        term.matchExpressions = labels + other.matchExpressions.filter { !labels.contains($0) }
      }
    }
    return term.matchFields.isEmpty && term.matchExpressions.isEmpty
      ? nil : .with { $0.nodeSelectorTerms = [term] }
  }
}
