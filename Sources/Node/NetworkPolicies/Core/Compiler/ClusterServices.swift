internal import KubeObject
internal import NFTables

/// The two Services that egress rules name by what is behind them in other clusters.
///
/// Policies see a connection's endpoint. But Tern's name servers are no pods, and its API servers may have any port.
/// So a rule that would admit the usual endpoint admits the Service's own address and port, and nothing else.
struct ClusterServices: Equatable, Sendable {
  static let dnsKey = ObjectKey(namespace: "kube-system", name: "kube-dns")
  static let apiKey = ObjectKey(namespace: "default", name: "kubernetes")

  private static let dnsPort: UInt16 = 53
  /// A pod of CoreDNS.
  private static let dnsPod = PodRecord(
    labels: ["k8s-app": "kube-dns"],
    ports: [
      NamedPort(name: "dns", transport: .udp): dnsPort, NamedPort(name: "dns-tcp", transport: .tcp): dnsPort,
    ])
  private static let apiPort: UInt16 = 443
  private static let usualAPIServerPort: UInt16 = 6443

  var dnsAddresses: [IPAddress] = []
  var dnsNamespaceLabels: [String: String] = [:]
  var apiAddresses: [IPAddress] = []
  var podNetworks: [CIDR] = []

  /// What an egress rule allows beside its plain meaning.
  func allowances(for rule: Policy.Rule, _ family: IPAddress.Family) -> [Allowance] {
    let dns = dnsAddresses.first { $0.family == family }.map { dnsAllowances(for: rule, at: $0) } ?? []
    let api = apiAddresses.first { $0.family == family }.flatMap { apiAllowance(for: rule, at: $0) }
    return dns + (api.map { [$0] } ?? [])
  }

  private func dnsAllowances(for rule: Policy.Rule, at address: IPAddress) -> [Allowance] {
    let isSelected = rule.selectors.contains { selector in
      guard Self.dnsPod.matches(selector.pods) else { return false }
      switch selector.namespaces {
      case .named(let name): return name == Self.dnsKey.namespace
      case .matching(let namespaces): return namespaces.matches { dnsNamespaceLabels[$0] }
      }
    }
    let block = rule.blocks[address.family] ?? Intervals()
    // Such a pod could have any address of the pod network, so a block with only a part of that does not name it.
    let isInBlock =
      block.contains(address.number)
      || podNetworks.contains {
        $0.address.family == address.family && block.covers($0.numbers)
      }
    guard rule.admitsAllPeers || isSelected || isInBlock else { return [] }
    return [TransportProtocol.udp, .tcp].filter { transport in
      rule.admits(transport, Self.dnsPort)
        || rule.namedPorts.contains { $0.transport == transport && Self.dnsPod.ports[$0] != nil }
    }.map { Allowance(service: address, $0, Self.dnsPort) }
  }

  /// The port 443 of a wider block, or of all peers, is meant for the web, and does not open the API.
  private func apiAllowance(for rule: Policy.Rule, at address: IPAddress) -> Allowance? {
    var allowance = Allowance(service: address, .tcp, Self.apiPort)
    let block = rule.blocks[address.family]
    if rule.admits(.tcp, Self.apiPort), block?.ranges.contains(address.number...address.number) == true {
      return allowance
    }
    guard !rule.admitsAllPorts, rule.admits(.tcp, Self.usualAPIServerPort),
      rule.admitsAllPeers || block != nil
    else { return nil }
    allowance.endpoints = block
    return allowance
  }
}

extension Policy.Rule {
  fileprivate func admits(_ transport: TransportProtocol, _ port: UInt16) -> Bool {
    admitsAllPorts || ports[transport]?.contains(port) == true
  }
}

extension Allowance {
  fileprivate init(service address: IPAddress, _ transport: TransportProtocol, _ port: UInt16) {
    self.init(
      family: address.family, addresses: Intervals([address.number...address.number]), transport: transport,
      ports: Intervals([port...port]), isBeforeTranslation: true)
  }
}
