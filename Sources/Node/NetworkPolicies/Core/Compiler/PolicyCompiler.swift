internal import KubeObject
internal import NFTables

/// Compiles the policies of one namespace for its pods on this node. Peers stay selectors, so the result does not
/// change when other pods come and go.
///
/// Policies only add to each other. A pod's profile is therefore the list of the rules of those that select it, each
/// multiplied out by family, peer and protocol. A rule from two selectors to TCP 80, TCP 443 and UDP 53 becomes four
/// allowances on an IPv4 node. What exceeds the budget is left out, which denies it.
struct PolicyCompiler {
  /// What one namespace may cost a node. A rule counts 10, and 1 for each of its ranges. A selector of peers counts
  /// 20, and 10 for each of its terms, because changes of pods are matched against it.
  static let budget = 20_000

  private struct ProfileKey: Hashable {
    var direction: Direction
    var policies: [String]
    var ports: [NamedPort: UInt16]
  }

  private let families: [IPAddress.Family]
  private let services: ClusterServices
  private var plan = NamespacePlan()
  private var indexes: [ProfileKey: Int] = [:]
  private var allowances: [Allowance] = []
  private var left = budget

  static func compile(
    _ policies: [Policy], for pods: [String: PodRecord], families: [IPAddress.Family],
    services: ClusterServices
  ) -> NamespacePlan {
    var compiler = PolicyCompiler(families: families, services: services)
    for (name, pod) in pods.sorted(by: { $0.key < $1.key }) {
      let selecting = policies.filter { pod.matches($0.pods) }
      var isolations: [Direction: NamespacePlan.Isolation] = [:]
      for direction in Direction.allCases {
        isolations[direction] = compiler.isolate(
          pod, direction, selecting.filter { $0.rules[direction] != nil })
      }
      compiler.plan.pods[name] = isolations
    }
    return compiler.plan
  }

  private init(families: [IPAddress.Family], services: ClusterServices) {
    self.families = families
    self.services = services
  }

  private mutating func isolate(_ pod: PodRecord, _ direction: Direction, _ policies: [Policy])
    -> NamespacePlan.Isolation?
  {
    guard !policies.isEmpty else { return nil }
    let usesOwnPorts =
      direction == .ingress
      && policies.contains { $0.rules[.ingress]?.contains { !$0.namedPorts.isEmpty } == true }
    let key = ProfileKey(
      direction: direction, policies: policies.map(\.name), ports: usesOwnPorts ? pod.ports : [:])
    if let index = indexes[key] { return .init(profile: index, policies: key.policies) }
    for policy in policies where plan.overflow == nil {
      for rule in policy.rules[direction] ?? [] where left >= 0 {
        for family in families { add(rule, direction, family, ownPorts: key.ports) }
      }
      if left < 0 { plan.overflow = policy }
    }
    var seen = Set<Allowance>()
    let distinct = exchange(&allowances, with: []).filter { seen.insert($0).inserted }
    indexes[key] = plan.profiles.count
    plan.profiles.append(Profile(direction: direction, allowances: distinct))
    return .init(profile: plan.profiles.count - 1, policies: key.policies)
  }

  private mutating func add(
    _ rule: Policy.Rule, _ direction: Direction, _ family: IPAddress.Family, ownPorts: [NamedPort: UInt16]
  ) {
    var peers = rule.selectors.map { Allowance(family: family, peers: $0) }
    if let block = rule.blocks[family] { peers.append(Allowance(family: family, addresses: block)) }
    if rule.admitsAllPeers { peers = [Allowance(family: family)] }
    var ports = rule.ports
    // A name is that of a port of the destination: this pod for ingress, and the peer for egress.
    if direction == .ingress {
      for (transport, names) in Dictionary(grouping: rule.namedPorts, by: \.transport) {
        let ranges = (ports[transport]?.ranges ?? []) + names.compactMap { ownPorts[$0] }.map { $0...$0 }
        ports[transport] = ranges.isEmpty ? nil : Intervals(ranges)
      }
    }
    for peer in peers where left >= 0 {
      if rule.admitsAllPorts { add(peer) }
      for transport in TransportProtocol.allCases {
        guard let numbers = ports[transport] else { continue }
        var allowance = peer
        (allowance.transport, allowance.ports) = (transport, numbers)
        add(allowance)
      }
      for name in rule.namedPorts where direction == .egress && left >= 0 {
        var (allowance, selector) = (peer, peer.peers ?? .allPods)
        selector.port = name
        allowance.peers = selector
        add(allowance)
      }
    }
    guard direction == .egress else { return }
    for allowance in services.allowances(for: rule, family) { add(allowance) }
  }

  private mutating func add(_ allowance: Allowance) {
    left -= 10 + (allowance.addresses?.ranges.count ?? 0) + (allowance.ports?.ranges.count ?? 0)
    left -= allowance.endpoints?.ranges.count ?? 0
    if let peers = allowance.peers, !plan.selectors.contains(peers) { left -= 20 + 10 * peers.termCount }
    guard left >= 0 else { return }
    if let peers = allowance.peers { plan.selectors.insert(peers) }
    allowances.append(allowance)
  }
}
