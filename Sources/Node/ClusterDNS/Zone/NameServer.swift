package import ControllerRuntime
internal import HostNetworking
package import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The state of a node's DNS server: the cluster's zone, and the addresses for which it forwards.
///
/// It listens once all of that is synced, or after `serveUnsynced`. From then on it answers from its last state,
/// whether or not an API server is reachable. Without any state it denies no name of the cluster.
package struct NameServer: HostedComponent {
  package enum Effect: Equatable, Sendable {
    /// Listen on these addresses, and on no others.
    case listen([IPAddress])
    /// A second has passed.
    case tick
  }

  package struct Settings: Sendable {
    package var nodeName: String
    package var domain: DomainName
    /// Nil for the internal addresses of the Node.
    package var bindAddress: IPAddress?
    /// Pod addresses beyond the nodes' pod CIDRs.
    package var clusterRanges: [CIDR] = []
    package var upstreams: [UpstreamServer] = []
    /// Whether `upstreams` were chosen for this node, and so override those of the ConfigMap.
    package var hasOwnUpstreams = false

    package init(nodeName: String, domain: DomainName) {
      self.nodeName = nodeName
      self.domain = domain
    }
  }

  struct Member: Equatable, Sendable {
    /// The first `internalCount` are internal.
    var addresses: [IPAddress]
    var internalCount: Int
    var podRanges: [CIDR]

    func hasPod(at address: IPAddress) -> Bool {
      podRanges.contains { $0.contains(address) }
    }
  }

  private static let nodes = SubscriptionID(0)
  private static let services = SubscriptionID(1)
  private static let slices = SubscriptionID(2)
  private static let configMap = SubscriptionID(3)
  private static let maximumReportedProblems = 5

  private var settings: Settings
  private var zone: ClusterZone
  private var members: [String: Member] = [:]
  private var unsynced: Set = [nodes, services, slices, configMap]
  /// They outlive the Node, whose pods may still run.
  private var ownAddresses: [IPAddress] = []
  private var listening: [IPAddress] = []
  private var servesUnsynced = false
  private var isTickDue = false
  private var outsideServers = OutsideServers()
  /// As it was last read, with its mistakes.
  private var lastConfigMap: ConfigMap?
  /// Whether the ConfigMap has been forbidden since the start, or a key of it useless, so that the saved one should
  /// stand in.
  private(set) var needsSavedConfiguration = false
  /// Grows whenever `snapshot` may have changed.
  private(set) var version = 0
  package private(set) var deadline: Duration?

  package init(_ settings: Settings) {
    self.settings = settings
    zone = ClusterZone(domain: settings.domain)
  }

  var isSynced: Bool { unsynced.isEmpty }
  var snapshot: ZoneSnapshot {
    ZoneSnapshot(members: members, directory: zone.directory, configuration: zone.configuration.source)
  }
  var allUpstreams: [UpstreamServer] {
    settings.upstreams + zone.configuration.upstreams + zone.configuration.allStubServers.compactMap(locate)
  }

  /// Stops waiting for the API servers. `saved`, from `ZoneSnapshot.lists`, stands in for what is not synced.
  mutating func serveUnsynced(from saved: [[PackedObject]]?) {
    servesUnsynced = true
    guard let saved else { return }
    for (id, objects) in zip([Self.nodes, Self.services, Self.slices], saved) where unsynced.contains(id) {
      for object in objects { put(object, id) }
    }
    if unsynced.contains(Self.configMap) { restoreConfiguration(from: saved) }
    zone.isLoaded = true
  }

  mutating func restoreConfiguration(from saved: [[PackedObject]]?) {
    needsSavedConfiguration = false
    guard let former = saved?.last?.first.map({ ConfigMap($0) }) else { return }
    if let lastConfigMap {
      guard !zone.configuration.lostKeys.isEmpty else { return }
      zone.configuration = DNSConfiguration(lastConfigMap, clusterDomain: zone.domain, previous: former)
    } else if zone.configuration.source == nil {
      zone.configuration = DNSConfiguration(former, clusterDomain: zone.domain)
    }
  }

  mutating func setUpstreams(_ servers: [UpstreamServer]) -> [ComponentOutput] {
    guard exchange(&settings.upstreams, with: servers) != servers else { return [] }
    return [.log(.info, "forwarding other names to \(upstreams.map(\.description).joined(separator: ", "))")]
  }

  /// The names of stub domains' servers to look up now at `upstreams`. Each needs a call of `finishLookup`.
  mutating func beginLookups(at uptime: Duration) -> [DomainName] {
    var names: Set<DomainName> = []
    for case .outside(let name) in zone.configuration.allStubServers { names.insert(name) }
    return outsideServers.beginLookups(among: names, at: uptime)
  }

  mutating func finishLookup(of name: DomainName, with address: IPAddress?, at uptime: Duration) {
    outsideServers.finishLookup(of: name, with: address, at: uptime)
  }

  var upstreams: [UpstreamServer] {
    settings.hasOwnUpstreams || zone.configuration.upstreams.isEmpty
      ? settings.upstreams : zone.configuration.upstreams
  }

  package var unreadyReasons: [String] {
    if !unsynced.isEmpty { return ["nodes, services, endpointslices or configmaps are not synced"] }
    return listening.isEmpty ? ["node \(settings.nodeName) has no IP address"] : []
  }

  package mutating func takeEffects() -> [Effect] {
    let wanted = settings.bindAddress.map { [$0] } ?? ownAddresses
    let ticks: [Effect] = isTickDue ? [.tick] : []
    isTickDue = false
    guard isSynced || servesUnsynced, wanted != listening else { return ticks }
    listening = wanted
    return [.listen(wanted)] + ticks
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .timer: (isTickDue, deadline) = (true, time.uptime + .seconds(1))
    case .started:
      deadline = time.uptime
      return [
        .subscribe(Self.nodes, Subscription(Node.resource)),
        .subscribe(Self.services, Subscription(Service.resource)),
        .subscribe(Self.slices, Subscription(EndpointSlice.resource)),
        .subscribe(
          Self.configMap,
          Subscription(
            ConfigMap.resource, namespace: DNSConfiguration.key.namespace,
            fieldSelector: "metadata.name=\(DNSConfiguration.key.name)")),
      ]
    case .watch(Self.configMap, .replace(let objects, _)): return configure(by: objects.first)
    case .watch(Self.configMap, .put(let object)): return configure(by: object)
    case .watch(Self.configMap, .remove): return configure(by: nil)
    case .watch(Self.configMap, .disconnected(let status)) where status.code == 403:
      // The API servers of earlier releases give nodes no right to the ConfigMap.
      if unsynced.remove(Self.configMap) != nil { needsSavedConfiguration = true }
    case .watch(let id, .replace(let objects, _)):
      removeAll(id)
      for object in objects { put(object, id) }
      let isFirst = unsynced.remove(id) != nil
      if unsynced.isSubset(of: [Self.nodes, Self.configMap]) { zone.isLoaded = true }
      if isFirst, id == Self.nodes, settings.bindAddress == nil, ownAddresses.isEmpty {
        return [.log(.info, "waiting for node \(settings.nodeName) to have an IP address")]
      }
    case .watch(let id, .put(let object)): put(object, id)
    case .watch(let id, .remove(let object)): remove(Unstructured(object).key, id)
    default: break
    }
    return []
  }

  func resolve(_ query: [UInt8], from client: IPAddress, over transport: Transport) -> Resolution {
    Resolution(of: query, over: transport, in: zone) { name, type in
      guard isInCluster(client.unmapped) else { return .refused }
      if let stub = stubDomain(of: name, type: type) {
        return .allowed(stub.servers.compactMap(locate), domain: stub.name)
      }
      return upstreams.isEmpty ? .noUpstream : .allowed(upstreams, domain: .root)
    }
  }

  /// A zone's DS records are in its parent (RFC 4035, section 4.2). If no server has that, the zone's own are asked.
  private func stubDomain(of name: DomainName, type: RecordType)
    -> (name: DomainName, servers: [DNSConfiguration.StubServer])?
  {
    let own = zone.configuration.stubDomain(of: name)
    guard type == .ds, let parent = name.parent else { return own }
    return zone.configuration.stubDomain(of: parent) ?? (upstreams.isEmpty ? own : nil)
  }

  /// Of a name's addresses, kube-dns takes the first too.
  private func locate(_ server: DNSConfiguration.StubServer) -> UpstreamServer? {
    switch server {
    case .address(let server): return server
    case .outside(let name): return outsideServers.address(of: name).map(UpstreamServer.init(address:))
    case .name(let name):
      guard case .found(let contents) = zone.lookup(name, for: .init(type: .any, limit: 1, offset: 0)) else {
        return nil
      }
      for case .address(let address) in contents.records { return UpstreamServer(address: address) }
      return nil
    }
  }

  private mutating func configure(by packed: PackedObject?) -> [ComponentOutput] {
    let lacksSaved = unsynced.remove(Self.configMap) != nil || needsSavedConfiguration
    lastConfigMap = packed.map { ConfigMap($0) }
    version += 1
    guard let object = lastConfigMap else {
      (zone.configuration, needsSavedConfiguration) = (DNSConfiguration(), false)
      return []
    }
    let configuration = DNSConfiguration(
      object, clusterDomain: zone.domain, previous: zone.configuration.source)
    (zone.configuration, needsSavedConfiguration) = (
      configuration, lacksSaved && !configuration.lostKeys.isEmpty
    )
    guard !configuration.problems.isEmpty else { return [] }
    var shown = Array(configuration.problems.prefix(Self.maximumReportedProblems))
    if shown.count < configuration.problems.count {
      shown.append("There are \(configuration.problems.count - shown.count) more")
    }
    let message = "\(shown.joined(separator: ". ")). Correct that; the rest is in force"
    return [
      .log(.warning, "the ConfigMap \(DNSConfiguration.key) has mistakes: \(message)"),
      .event(
        RecordedEvent(object, .warning, reason: "InvalidConfiguration", message: message, source: "dns")),
    ]
  }

  private func isInCluster(_ client: IPAddress) -> Bool {
    // Nearly all queries come from this node's pods.
    client.isLoopback || members[settings.nodeName]?.hasPod(at: client) == true
      || zone.nodeAddresses[client] != nil
      || settings.clusterRanges.contains { $0.contains(client) }
      || members.values.contains { $0.hasPod(at: client) }
  }

  private mutating func put(_ object: PackedObject, _ id: SubscriptionID) {
    if id != Self.nodes { version += 1 }
    switch id {
    case Self.services: zone.directory.put(Service(object))
    case Self.slices: zone.directory.put(EndpointSlice(object))
    default:
      let node = Node(object)
      let internals = node.ipAddresses(ofType: "InternalIP")
      setMember(
        node.name,
        to: Member(addresses: node.ipAddresses, internalCount: internals.count, podRanges: node.podRanges))
      guard node.name == settings.nodeName else { return }
      // The first of each family, as in the EndpointSlices of kube-dns.
      let firsts = [false, true].compactMap { isIPv6 in node.hostAddresses.first { $0.isIPv6 == isIPv6 } }
      if !firsts.isEmpty { ownAddresses = firsts }
    }
  }

  private mutating func setMember(_ name: String, to member: Member?) {
    guard members[name] != member else { return }
    for address in members[name]?.addresses ?? [] {
      zone.nodeAddresses[address] = zone.nodeAddresses[address].flatMap { $0 > 1 ? $0 - 1 : nil }
    }
    for address in member?.addresses ?? [] { zone.nodeAddresses[address, default: 0] += 1 }
    members[name] = member
    version += 1
  }

  private mutating func remove(_ key: ObjectKey, _ id: SubscriptionID) {
    version += 1
    switch id {
    case Self.services: zone.directory.removeService(key)
    case Self.slices: zone.directory.removeSlice(key)
    default: setMember(key.name, to: nil)
    }
  }

  private mutating func removeAll(_ id: SubscriptionID) {
    version += 1
    switch id {
    case Self.services: zone.directory.removeAllServices()
    case Self.slices: zone.directory.removeAllSlices()
    default: (members, zone.nodeAddresses) = ([:], [:])
    }
  }
}
