package import ControllerRuntime
internal import HostNetworking
package import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The state of a node's DNS server: the cluster's zone, and the addresses for which it forwards.
///
/// It listens only once all of that is synced, so it never denies a name that it does not know yet. From then on it
/// answers from its last state, whether or not an API server is reachable.
package struct NameServer: HostedComponent {
  package enum Effect: Equatable, Sendable {
    /// Listen on these addresses, and on no others.
    case listen([IPAddress])
  }

  package struct Settings: Sendable {
    package var nodeName: String
    package var domain: DomainName
    /// Nil for the internal addresses of the Node.
    package var bindAddress: IPAddress?
    /// Pod addresses beyond the nodes' pod CIDRs.
    package var clusterRanges: [CIDR] = []
    package var hasUpstreams = false

    package init(nodeName: String, domain: DomainName) {
      self.nodeName = nodeName
      self.domain = domain
    }
  }

  private struct Member: Sendable {
    var addresses: [IPAddress]
    var podRanges: [CIDR]

    func contains(_ address: IPAddress) -> Bool {
      addresses.contains(address) || podRanges.contains { $0.contains(address) }
    }
  }

  private static let nodes = SubscriptionID(0)
  private static let services = SubscriptionID(1)
  private static let slices = SubscriptionID(2)

  private let settings: Settings
  private var zone: ClusterZone
  private var members: [String: Member] = [:]
  private var unsynced: Set = [nodes, services, slices]
  /// They outlive the Node, whose pods may still run.
  private var ownAddresses: [IPAddress] = []
  private var listening: [IPAddress] = []

  package init(_ settings: Settings) {
    self.settings = settings
    zone = ClusterZone(domain: settings.domain)
  }

  package var deadline: Duration? { nil }

  package var unreadyReasons: [String] {
    if !unsynced.isEmpty { return ["nodes, services or endpointslices are not synced"] }
    return listening.isEmpty ? ["node \(settings.nodeName) has no InternalIP address"] : []
  }

  package mutating func takeEffects() -> [Effect] {
    let wanted = settings.bindAddress.map { [$0] } ?? ownAddresses
    guard unsynced.isEmpty, wanted != listening else { return [] }
    listening = wanted
    return [.listen(wanted)]
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [
        .subscribe(Self.nodes, Subscription(Node.resource)),
        .subscribe(Self.services, Subscription(Service.resource)),
        .subscribe(Self.slices, Subscription(EndpointSlice.resource)),
      ]
    case .watch(let id, .replace(let objects, _)):
      removeAll(id)
      for object in objects { put(object, id) }
      let isFirst = unsynced.remove(id) != nil
      if isFirst, id == Self.nodes, settings.bindAddress == nil, ownAddresses.isEmpty {
        return [.log(.info, "waiting for node \(settings.nodeName) to have an InternalIP address")]
      }
    case .watch(let id, .put(let object)): put(object, id)
    case .watch(let id, .remove(let object)): remove(Unstructured(object).key, id)
    default: break
    }
    return []
  }

  func resolve(_ query: [UInt8], from client: IPAddress, over transport: Transport) -> Resolution {
    Resolution(of: query, over: transport, in: zone) {
      !isInCluster(client.unmapped) ? .refused : settings.hasUpstreams ? .allowed : .noUpstream
    }
  }

  private func isInCluster(_ client: IPAddress) -> Bool {
    // Nearly all queries come from this node's pods.
    client.isLoopback || members[settings.nodeName]?.contains(client) == true
      || settings.clusterRanges.contains { $0.contains(client) }
      || members.values.contains { $0.contains(client) }
  }

  private mutating func put(_ object: PackedObject, _ id: SubscriptionID) {
    switch id {
    case Self.services: zone.directory.put(Service(object))
    case Self.slices: zone.directory.put(EndpointSlice(object))
    default:
      let node = Node(object)
      members[node.name] = Member(addresses: node.ipAddresses, podRanges: node.podRanges)
      guard node.name == settings.nodeName else { return }
      // The first of each family, as in the EndpointSlices of kube-dns.
      let addresses = node.ipAddresses(ofType: "InternalIP")
      let firsts = [false, true].compactMap { isIPv6 in addresses.first { $0.isIPv6 == isIPv6 } }
      if !firsts.isEmpty { ownAddresses = firsts }
    }
  }

  private mutating func remove(_ key: ObjectKey, _ id: SubscriptionID) {
    switch id {
    case Self.services: zone.directory.removeService(key)
    case Self.slices: zone.directory.removeSlice(key)
    default: members[key.name] = nil
    }
  }

  private mutating func removeAll(_ id: SubscriptionID) {
    switch id {
    case Self.services: zone.directory.removeAllServices()
    case Self.slices: zone.directory.removeAllSlices()
    default: members = [:]
    }
  }
}
