internal import KubeObject

/// The endpoints of one port of a Service in one address family, as the traffic policies see them.
struct EndpointSelection {
  private typealias Candidate = (destination: Destination, member: SliceInfo.Member)

  /// For the policy `Cluster`, after topology hints.
  let cluster: [Destination]
  /// For the policy `Local`.
  let local: [Destination]
  let serving: [Destination]
  let hairpinAddresses: [IPAddress]

  init(_ slices: [SliceInfo], port: ServiceInfo.Port, family: IPAddress.Family, zone: String) {
    var candidates: [Candidate] = []
    for slice in slices {
      guard let target = slice.ports.first(where: { $0.name == port.name && $0.transport == port.transport })
      else { continue }
      for member in slice.members where member.address.family == family {
        candidates.append((Destination(address: member.address, port: target.port), member))
      }
    }
    let ready = candidates.filter(\.member.isReady)
    let onNode = candidates.filter { $0.member.location == .thisNode }
    let readyOnNode = onNode.filter(\.member.isReady)
    cluster = Self.destinations(ready.isEmpty ? candidates : Self.hinted(ready, zone: zone))
    local = Self.destinations(readyOnNode.isEmpty ? onNode : readyOnNode)
    serving = Self.destinations(candidates)
    hairpinAddresses = Set(candidates.filter { $0.member.location != .otherNode }.map(\.member.address))
      .sorted()
  }

  /// Hints count only if all ready endpoints have them and some name this place (KEP-2433, KEP-3015).
  private static func hinted(_ ready: [Candidate], zone: String) -> [Candidate] {
    if ready.allSatisfy({ $0.member.isHintedForNode != nil }) {
      let forNode = ready.filter { $0.member.isHintedForNode == true }
      if !forNode.isEmpty { return forNode }
    }
    if ready.allSatisfy({ !$0.member.zoneHints.isEmpty }) {
      let forZone = ready.filter { $0.member.zoneHints.contains(zone) }
      if !forZone.isEmpty { return forZone }
    }
    return ready
  }

  /// An endpoint that is moving between slices can be in both.
  private static func destinations(_ candidates: [Candidate]) -> [Destination] {
    Set(candidates.map(\.destination)).sorted()
  }
}
