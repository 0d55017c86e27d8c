internal import Bytes
internal import KubeObject
internal import NFTables

/// The endpoints of one port of a Service in one address family, as the traffic policies see them.
struct EndpointSelection {
  struct Key: Hashable {
    var name: String
    var transport: TransportProtocol
    var family: IPAddress.Family
  }

  /// Which endpoints a node keeps of a port that has too many.
  struct Subset {
    var count: Int
    /// Differs between nodes, so that together they use all endpoints.
    var seed: UInt64
  }

  private typealias Candidate = (destination: Destination, member: SliceInfo.Member)

  /// For the policy `Cluster`, after topology hints.
  let cluster: [Destination]
  /// For the policy `Local`.
  let local: [Destination]
  let serving: [Destination]
  /// The endpoints on silent nodes.
  let avoided: [Destination]
  let hairpinAddresses: [IPAddress]

  /// Has an entry for each key. The work grows with the slices and with the result, but not with their product.
  static func all(_ keys: [Key], from slices: [SliceInfo], zone: String, subset: Subset?) -> [Key:
    EndpointSelection]
  {
    let indexes = Dictionary(zip(keys, 0...)) { first, _ in first }
    let targets: [[(index: Int, port: UInt16)]] = slices.map { slice in
      slice.targets.compactMap { target in indexes[target.key].map { ($0, target.port) } }
    }
    var members: [(rank: UInt64, slice: Int, member: SliceInfo.Member)] = []
    for (index, slice) in slices.enumerated() {
      for member in slice.members {
        members.append((subset.map { rank(of: member, zone: zone, seed: $0.seed) } ?? 0, index, member))
      }
    }
    if subset != nil { members.sort { $0.rank < $1.rank } }
    func select(avoided: Bool) -> [[Candidate]] {
      var candidates = [[Candidate]](repeating: [], count: keys.count)
      // For each slice, the ports that take further endpoints.
      var open = targets
      for (_, slice, member) in members where (member.state == .avoided) == avoided {
        if let subset { open[slice].removeAll { candidates[$0.index].count >= subset.count } }
        for (index, port) in open[slice] {
          candidates[index].append((Destination(address: member.address, port: port), member))
        }
      }
      return candidates
    }
    // Avoided endpoints have a subset of their own, or their substitutes would end their UDP flows.
    let (usable, silent) = (select(avoided: false), select(avoided: true))
    return indexes.mapValues { EndpointSelection(usable[$0], avoided: silent[$0], zone: zone) }
  }

  /// What the traffic policies and hints prefer comes first. The hash keeps a subset while other endpoints change.
  private static func rank(of member: SliceInfo.Member, zone: String, seed: UInt64) -> UInt64 {
    let isHinted = member.isHintedForNode == true || member.zoneHints.contains(zone)
    let distance: UInt64 = member.location == .thisNode ? 0 : isHinted ? 1 : 2
    let group: UInt64 = member.state == .terminating ? distance + 3 : distance
    let number = member.address.number
    let hash = SplitMix64.mixed(
      SplitMix64.mixed(seed ^ UInt64(number >> 64)) ^ UInt64(truncatingIfNeeded: number))
    return group << 61 | hash >> 3
  }

  private init(_ candidates: [Candidate], avoided: [Candidate], zone: String) {
    self.avoided = Self.destinations(avoided)
    let ready = candidates.filter { $0.member.state == .ready }
    let onNode = candidates.filter { $0.member.location == .thisNode }
    let readyOnNode = onNode.filter { $0.member.state == .ready }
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
