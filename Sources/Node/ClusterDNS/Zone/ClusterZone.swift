internal import KubeObject

/// The records of the Kubernetes DNS-Based Service Discovery specification, version 1.1.0.
struct ClusterZone: Sendable {
  /// The records of a name. A name without any exists only because there are names below it.
  struct Contents: Sendable {
    var records: [Record.Content] = []
    /// The addresses of SRV targets.
    var glue: [Record] = []
  }

  enum Lookup: Sendable {
    case found(Contents)
    case missing
    /// The name belongs to other servers.
    case outside
  }

  /// Short, because clients that cache keep sending to a pod that has gone. CoreDNS has the same default.
  static let ttl: UInt32 = 5

  let domain: DomainName
  var directory = ServiceDirectory()

  init(domain: DomainName) { self.domain = domain }

  private var server: DomainName { domain.prefixed(by: "kube-dns", "kube-system", "svc") ?? domain }

  /// The zone cannot be transferred, so the serial has no meaning.
  var authority: Record {
    let mailbox = domain.prefixed(by: "hostmaster") ?? domain
    let content = Record.Content.authority(
      server: server, mailbox: mailbox, numbers: [1, 7200, 1800, 86_400, Self.ttl])
    return Record(name: domain, ttl: Self.ttl, content: content)
  }

  /// Records of other types than `type` may be left out.
  func lookup(_ name: DomainName, for type: RecordType) -> Lookup {
    if let words = name.words(under: domain) {
      return contents(of: words, for: type).map(Lookup.found) ?? .missing
    }
    let names = name.reversedAddress.map(names(of:)) ?? []
    return names.isEmpty ? .outside : .found(Contents(records: names.map(Record.Content.pointer)))
  }

  private func contents(of words: [String], for type: RecordType) -> Contents? {
    switch (words.last, words.count) {
    case (nil, _):
      return Contents(records: [authority.content, .nameServer(server)])
    case ("dns-version", 1):
      return Contents(records: [.opaque(type: RecordType.txt.rawValue, [5] + Array("1.1.0".utf8))])
    case ("svc", 1), ("pod", 1), ("pod", 2):
      return Contents()
    case ("pod", 3):
      let parts = words[0].split(separator: "-", omittingEmptySubsequences: false)
      let address = IPAddress(parts.joined(separator: ".")) ?? IPAddress(parts.joined(separator: ":"))
      return address.map { Contents(records: [.address($0)]) }
    case ("svc", 2):
      return directory.services[words[0]] == nil ? nil : Contents()
    case ("svc", 3...5):
      let key = ObjectKey(namespace: words[words.count - 2], name: words[words.count - 3])
      return directory[key].flatMap { contents(of: words.dropLast(3), below: key, $0, for: type) }
    default:
      return nil
    }
  }

  private func contents(
    of words: [String], below key: ObjectKey, _ entry: ServiceDirectory.Entry, for type: RecordType
  )
    -> Contents?
  {
    if case .alias(let target) = entry.kind {
      return words.isEmpty ? Contents(records: target.map { [.alias($0)] } ?? []) : nil
    }
    var contents = Contents()
    switch (words.count, words.last?.hasPrefix("_") == true) {
    case (0, _):
      if type == .srv { contents = services(of: key, entry) { _ in true } }
      let hosts = entry.addresses.isEmpty ? directory.slices(of: key).flatMap(\.hosts) : []
      contents.records += (entry.addresses + hosts.map(\.address)).map(Record.Content.address)
    case (1, false):
      let hosts = directory.slices(of: key).flatMap(\.hosts).filter { $0.label == words[0] }
      contents.records = hosts.map { .address($0.address) }
    case (1, true):
      return entry.ports.contains { "_\($0.transport)" == words[0] && !$0.name.isEmpty } ? contents : nil
    default:
      contents = services(of: key, entry) {
        !$0.name.isEmpty && ["_\($0.name)", "_\($0.transport)"] == words
      }
    }
    return contents.records.isEmpty ? nil : contents
  }

  /// The SRV records of the ports: one for a cluster IP, and one for each endpoint of a headless Service.
  private func services(
    of key: ObjectKey, _ entry: ServiceDirectory.Entry, where isWanted: (ServiceDirectory.Port) -> Bool
  ) -> Contents {
    var contents = Contents()
    guard let service = name(of: key) else { return contents }
    func add(_ target: DomainName?, _ addresses: [IPAddress], _ ports: [ServiceDirectory.Port]) {
      guard let target, !ports.isEmpty else { return }
      contents.records += ports.map { .service(priority: 0, weight: 100, port: $0.number, target: target) }
      contents.glue += addresses.map { Record(name: target, ttl: Self.ttl, content: .address($0)) }
    }
    guard case .headless = entry.kind else {
      add(service, entry.addresses, entry.ports.filter(isWanted))
      return contents
    }
    for slice in directory.slices(of: key) {
      let ports = slice.ports.filter(isWanted)
      for host in slice.hosts where !ports.isEmpty {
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
    return (named.isEmpty ? endpoints : named).compactMap {
      name(of: $0.service)?.prefixed(by: $0.host.label)
    }
  }

  private func name(of service: ObjectKey) -> DomainName? {
    domain.prefixed(by: service.name, service.namespace, "svc")
  }
}
