internal import KubeObject

/// The records of the Kubernetes DNS-Based Service Discovery specification, version 1.1.0.
struct ClusterZone: Sendable {
  /// The records of a name. A name without any exists only because there are names below it.
  struct Contents: Sendable {
    var records: [Record.Content] = []
    /// The addresses of SRV targets.
    var glue: [Record] = []
    var ttl = ClusterZone.ttl
  }

  /// What a query wants. A Service may have far more records than fit a response, and only those are made.
  struct Demand: Sendable {
    var type: RecordType
    var limit: Int
    /// Chooses the endpoints if there are too many.
    var offset: Int
  }

  enum Lookup: Sendable {
    case found(Contents)
    case missing
    /// The name is in the cluster's domain, but the Services have not been read yet.
    case unknown
    /// The name belongs to other servers.
    case outside
  }

  /// Short, because clients that cache keep sending to a pod that has gone. CoreDNS has the same default.
  static let ttl: UInt32 = 5
  /// For the list of a headless Service's endpoints, which leaves out a silent node within a second.
  private static let endpointsTTL: UInt32 = 1

  let domain: DomainName
  var directory = ServiceDirectory()
  var configuration = DNSConfiguration()
  var isLoaded = false
  /// How many nodes have each address.
  var nodeAddresses: [IPAddress: Int] = [:]

  init(domain: DomainName) { self.domain = domain }

  private var server: DomainName { domain.prefixed(by: "kube-dns", "kube-system", "svc") ?? domain }

  /// The zone cannot be transferred, so the serial has no meaning.
  var authority: Record {
    let mailbox = domain.prefixed(by: "hostmaster") ?? domain
    let content = Record.Content.authority(
      server: server, mailbox: mailbox, numbers: [1, 7200, 1800, 86_400, Self.ttl])
    return Record(name: domain, ttl: Self.ttl, content: content)
  }

  /// Records of other types than the demanded one may be left out.
  func lookup(_ name: DomainName, for demand: Demand) -> Lookup {
    if let records = configuration.hostRecords(of: name, for: demand) {
      return .found(Contents(records: records))
    }
    if let words = name.words(under: domain) {
      guard isLoaded else { return .unknown }
      return contents(of: words, for: demand).map(Lookup.found) ?? .missing
    }
    let names = name.reversedAddress.map(names(of:)) ?? []
    return names.isEmpty ? .outside : .found(Contents(records: names.map(Record.Content.pointer)))
  }

  private func contents(of words: [String], for demand: Demand) -> Contents? {
    switch (words.last, words.count) {
    case (nil, _):
      return Contents(records: [authority.content, .nameServer(server)])
    case ("dns-version", 1):
      return Contents(records: [.opaque(type: RecordType.txt.rawValue, [5] + Array("1.1.0".utf8))])
    case ("svc", 1), ("pod", 1), ("pod", 2):
      return Contents()
    case ("pod", 3):
      return Self.address(named: words[0]).map { Contents(records: [.address($0)]) }
    case ("svc", 2):
      return directory.services[words[0]] == nil ? nil : Contents()
    case ("svc", 3...5):
      let key = ObjectKey(namespace: words[words.count - 2], name: words[words.count - 3])
      return directory[key].flatMap { contents(of: words.dropLast(3), below: key, $0, for: demand) }
    default:
      return nil
    }
  }

  private func contents(
    of words: [String], below key: ObjectKey, _ entry: ServiceDirectory.Entry, for demand: Demand
  )
    -> Contents?
  {
    if case .alias(let target) = entry.kind {
      return words.isEmpty ? Contents(records: target.map { [.alias($0)] } ?? []) : nil
    }
    var contents = Contents()
    switch (words.count, words.last?.hasPrefix("_") == true) {
    case (0, _):
      if demand.type == .srv { contents = services(of: key, entry, limit: demand.limit) { _ in true } }
      let slices = entry.addresses.isEmpty ? directory.slices(of: key).filter { !$0.hosts.isEmpty } : []
      let addresses = entry.addresses + Self.addresses(of: slices.map(\.hosts), for: demand)
      contents.records += addresses.map(Record.Content.address)
      if !slices.isEmpty {
        contents.ttl = Self.endpointsTTL
        return contents
      }
    case (1, false):
      let unnamed = Self.address(named: words[0]).map { directory.endpoints(at: $0, of: key) } ?? []
      var groups = directory.slices(of: key).compactMap { $0.hostsByName[words[0]] }
      groups += unnamed.filter { $0.host.label == words[0] }.map { [$0.host] }
      contents.records = Self.addresses(of: groups, for: demand).map(Record.Content.address)
      if !groups.isEmpty { return contents }
    case (1, true):
      let transport = String(words[0].dropFirst())
      return entry.ports.contains { $0.transport == transport && !$0.name.isEmpty } ? contents : nil
    default:
      guard words.allSatisfy({ $0.hasPrefix("_") && $0 != "_" }) else { return nil }
      let (name, transport) = (String(words[0].dropFirst()), String(words[1].dropFirst()))
      contents = services(of: key, entry, limit: demand.limit) {
        $0.name == name && $0.transport == transport
      }
    }
    return contents.records.isEmpty ? nil : contents
  }

  private static func address(named label: String) -> IPAddress? {
    let parts = label.split(separator: "-", omittingEmptySubsequences: false)
    return IPAddress(parts.joined(separator: ".")) ?? IPAddress(parts.joined(separator: ":"))
  }

  /// Each group has hosts of one family, and at least one.
  private static func addresses(of groups: [[ServiceDirectory.Host]], for demand: Demand) -> [IPAddress] {
    let groups = groups.filter { demand.type == .any || demand.type == ($0[0].address.isIPv6 ? .aaaa : .a) }
    let total = groups.reduce(0) { $0 + $1.count }
    guard total > demand.limit else { return groups.joined().map(\.address) }
    var skipped = demand.offset % total
    var addresses: [IPAddress] = []
    for group in groups + groups where addresses.count < demand.limit {
      addresses += group.dropFirst(skipped).prefix(demand.limit - addresses.count).map(\.address)
      skipped = max(0, skipped - group.count)
    }
    return addresses
  }

  /// The SRV records of the ports: one for a cluster IP, and one for each endpoint of a headless Service.
  private func services(
    of key: ObjectKey, _ entry: ServiceDirectory.Entry, limit: Int,
    where isWanted: (ServiceDirectory.Port) -> Bool
  ) -> Contents {
    var contents = Contents()
    guard let service = name(of: key) else { return contents }
    func add(_ target: DomainName?, _ addresses: [IPAddress], _ ports: [ServiceDirectory.Port]) {
      let ports = ports.prefix(limit - contents.records.count)
      guard let target, !ports.isEmpty else { return }
      contents.records += ports.map { .service(priority: 0, weight: 100, port: $0.number, target: target) }
      contents.glue += addresses.map { Record(name: target, ttl: Self.ttl, content: .address($0)) }
    }
    guard case .headless = entry.kind else {
      add(service, entry.addresses, entry.ports.filter(isWanted))
      return contents
    }
    contents.ttl = Self.endpointsTTL
    for slice in directory.slices(of: key) where contents.records.count < limit {
      let ports = slice.ports.filter(isWanted)
      for host in slice.hosts.prefix(ports.isEmpty ? 0 : limit) where contents.records.count < limit {
        add(service.prefixed(by: host.label), [host.address], ports)
      }
    }
    return contents
  }

  private func names(of address: IPAddress) -> [DomainName] {
    if let key = directory.serviceByAddress[address] { return name(of: key).map { [$0] } ?? [] }
    // A pod that has a hostname should get back only that one.
    let endpoints = directory.endpoints(at: address).filter { directory[$0.service] != nil }
    let named = endpoints.filter { $0.host.hostname != nil }
    // Nodes are the endpoints of kube-dns and of pods on the host's network, but the site has names for them.
    return (named.isEmpty && nodeAddresses[address] == nil ? endpoints : named).compactMap {
      name(of: $0.service)?.prefixed(by: $0.host.label)
    }
  }

  private func name(of service: ObjectKey) -> DomainName? {
    domain.prefixed(by: service.name, service.namespace, "svc")
  }
}
