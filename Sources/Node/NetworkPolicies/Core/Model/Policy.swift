internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import NFTables

enum Direction: String, CaseIterable, Sendable {
  case ingress, egress
}

/// The pods that a rule admits. Equal selectors share one set in the kernel, whichever policies have them.
struct PeerSelector: Hashable, Sendable {
  enum Namespaces: Hashable, Sendable {
    case named(String)
    case matching(LabelSelector)
  }

  static let allPods = PeerSelector(namespaces: .matching(.everything), pods: .everything)

  var namespaces: Namespaces
  var pods: LabelSelector
  /// If it is set, the members are pairs of an address and that pod's number for this port.
  var port: NamedPort?

  var termCount: Int {
    guard case .matching(let selector) = namespaces else { return pods.termCount }
    return pods.termCount + selector.termCount
  }
}

extension LabelSelector {
  /// The most comparisons that a match takes.
  var termCount: Int { requirements.reduce(0) { $0 + max($1.values.count, 1) } }
}

/// A NetworkPolicy. What cannot be parsed allows nothing.
struct Policy: Sendable {
  struct Rule: Sendable {
    var admitsAllPeers: Bool
    var selectors: [PeerSelector] = []
    var blocks: [IPAddress.Family: Intervals<UInt128>] = [:]
    var admitsAllPorts: Bool
    var ports: [TransportProtocol: Intervals<UInt16>] = [:]
    var namedPorts: [NamedPort] = []
  }

  let subject: RecordedEvent.Subject
  let pods: LabelSelector
  /// It isolates its pods in the directions that have an entry, even an empty one.
  private(set) var rules: [Direction: [Rule]] = [:]
  /// Its size, in selectors' values, peers, exceptions and ports.
  private(set) var termCount = 1

  var name: String { subject.key.name }

  init(_ policy: NetworkPolicy) {
    let spec = policy.spec
    subject = RecordedEvent.Subject(policy)
    pods = (try? LabelSelector(spec.podSelector)) ?? .everything
    termCount += pods.termCount
    if spec.policyTypes.isEmpty || spec.policyTypes.contains("Ingress") {
      add(.ingress, spec.ingress.map { ($0.from, $0.ports) })
    }
    if spec.policyTypes.contains("Egress") { add(.egress, spec.egress.map { ($0.to, $0.ports) }) }
  }

  private mutating func add(_ direction: Direction, _ specs: [([NetworkPolicyPeer], [NetworkPolicyPort])]) {
    var parsed: [Rule] = []
    for (peers, ports) in specs {
      var rule = Rule(admitsAllPeers: peers.isEmpty, admitsAllPorts: ports.isEmpty)
      rule.add(peers, in: subject.key.namespace)
      rule.add(ports)
      parsed.append(rule)
      termCount += 1 + ports.count + peers.reduce(0) { $0 + 1 + ($1.ipBlock?.except.count ?? 0) }
      termCount += rule.selectors.reduce(0) { $0 + $1.termCount }
    }
    rules[direction] = parsed
  }
}

extension Policy.Rule {
  fileprivate mutating func add(_ peers: [NetworkPolicyPeer], in namespace: String) {
    var ranges: [IPAddress.Family: [ClosedRange<UInt128>]] = [:]
    for peer in peers {
      if let block = peer.ipBlock {
        let exceptions = block.except.compactMap { CIDR($0) }
        guard let whole = CIDR(block.cidr), exceptions.count == block.except.count else { continue }
        let family = whole.address.family
        let holes = Intervals(exceptions.filter { $0.address.family == family }.map(\.numbers))
        ranges[family, default: []] += holes.gaps(in: whole.numbers)
      } else if peer.podSelector != nil || peer.namespaceSelector != nil,
        let pods = try? LabelSelector(peer.podSelector ?? LabelSelectorSpec()),
        let namespaces = try? LabelSelector(peer.namespaceSelector)
      {
        let scope: PeerSelector.Namespaces =
          peer.namespaceSelector == nil ? .named(namespace) : .matching(namespaces)
        selectors.append(PeerSelector(namespaces: scope, pods: pods))
      }
    }
    blocks = ranges.filter { !$0.value.isEmpty }.mapValues { Intervals($0) }
  }

  fileprivate mutating func add(_ specs: [NetworkPolicyPort]) {
    var ranges: [TransportProtocol: [ClosedRange<UInt16>]] = [:]
    for spec in specs {
      guard let transport = TransportProtocol(field: spec.protocol ?? "") else { continue }
      switch spec.port {
      case nil: ranges[transport, default: []].append(0...UInt16.max)
      case .string(let name)?: namedPorts.append(NamedPort(name: name, transport: transport))
      case .int(let number)?:
        guard let first = UInt16(exactly: number), let last = UInt16(exactly: spec.endPort ?? number),
          first <= last
        else { continue }
        ranges[transport, default: []].append(first...last)
      }
    }
    ports = ranges.mapValues { Intervals($0) }
  }
}

extension CIDR {
  var numbers: ClosedRange<UInt128> { network.number...network.number | hostMask }
}
