internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import Primitives

/// What DNS needs of all Services and EndpointSlices. It changes one object at a time.
struct ServiceDirectory: Sendable {
  struct Port: Sendable {
    var name: String
    /// In lower case.
    var transport: String
    var number: UInt16
  }

  struct Entry: Sendable {
    enum Kind: Sendable {
      case virtual([IPAddress])
      case headless
      /// Nil if the external name is no valid domain name.
      case alias(DomainName?)
    }

    var kind: Kind
    var ports: [Port]

    var addresses: [IPAddress] { if case .virtual(let addresses) = kind { addresses } else { [] } }
  }

  struct Host: Sendable {
    var address: IPAddress
    var hostname: String?

    /// An endpoint without a hostname is named after its address.
    var label: String { hostname ?? String(address.text.map { $0 == "." || $0 == ":" ? "-" : $0 }) }
  }

  struct Slice: Sendable {
    let name: String
    /// Only the ready ones, and all of one family.
    let hosts: [Host]
    /// Also those on a silent node. They keep their own names, for which no other endpoint can stand in.
    let namedHosts: [Host]
    let ports: [Port]
    let hostsByName: [String: [Host]]

    init(name: String, hosts: [Host], avoided: Set<IPAddress>, ports: [Port]) {
      (self.name, namedHosts, self.ports) = (name, hosts, ports)
      self.hosts = avoided.isEmpty ? hosts : hosts.filter { !avoided.contains($0.address) }
      hostsByName = Dictionary(grouping: hosts.filter { $0.hostname != nil }, by: \.label)
    }
  }

  /// A slice may have 100,000 addresses, and no response holds more than this.
  private static let hostsPerSlice = 4096
  private static let namesPerAddress = 32

  /// By namespace and name.
  private(set) var services: [String: [String: Entry]] = [:]
  private(set) var serviceByAddress: [IPAddress: ObjectKey] = [:]
  /// In the order of their names.
  private(set) var slicesByService: [ObjectKey: [Slice]] = [:]
  private var serviceBySlice: [ObjectKey: ObjectKey] = [:]
  private var slicesByAddress: [IPAddress: Set<ObjectKey>] = [:]

  subscript(key: ObjectKey) -> Entry? { services[key.namespace]?[key.name] }

  func slices(of service: ObjectKey) -> [Slice] { slicesByService[service] ?? [] }

  /// The endpoints of one Service, or of all, that have this address.
  func endpoints(at address: IPAddress, of wanted: ObjectKey? = nil) -> [(service: ObjectKey, host: Host)] {
    let keys = (slicesByAddress[address] ?? []).filter { wanted == nil || serviceBySlice[$0] == wanted }
    return keys.sorted().prefix(Self.namesPerAddress).compactMap { key in
      guard let service = serviceBySlice[key],
        let host = slices(of: service)[position(of: key.name, in: service)].namedHosts.first(where: {
          $0.address == address
        })
      else { return nil }
      return (service, host)
    }
  }

  /// Where the slice is among those of its Service, or belongs.
  private func position(of name: String, in service: ObjectKey) -> Int {
    slices(of: service).partitioningIndex { $0.name >= name }
  }

  // MARK: Services

  mutating func put(_ service: Service) {
    let (key, spec) = (service.key, service.spec)
    removeService(key)
    let addresses = (spec.clusterIPs.isEmpty ? [spec.clusterIP] : spec.clusterIPs).compactMap {
      IPAddress($0)
    }
    let kind: Entry.Kind =
      spec.type == "ExternalName"
      ? .alias(DomainName(spec.externalName)) : addresses.isEmpty ? .headless : .virtual(addresses)
    let entry = Entry(kind: kind, ports: spec.ports.compactMap { Self.port($0.name, $0.protocol, $0.port) })
    services[key.namespace, default: [:]][key.name] = entry
    for address in entry.addresses { serviceByAddress[address] = key }
  }

  mutating func removeService(_ key: ObjectKey) {
    guard let old = services[key.namespace]?.removeValue(forKey: key.name) else { return }
    if services[key.namespace]?.isEmpty == true { services[key.namespace] = nil }
    for address in old.addresses where serviceByAddress[address] == key { serviceByAddress[address] = nil }
  }

  mutating func removeAllServices() { (services, serviceByAddress) = ([:], [:]) }

  // MARK: EndpointSlices

  mutating func put(_ slice: EndpointSlice) {
    let key = slice.key
    removeSlice(key)
    guard let name = slice.labels["kubernetes.io/service-name"], slice.addressType != "FQDN" else { return }
    let service = ObjectKey(namespace: key.namespace, name: name)
    // The EndpointSlice controller has already applied `publishNotReadyAddresses`.
    var hosts: [Host] = []
    let avoided = slice.avoidedAddresses
    for endpoint in slice.endpoints
    where (endpoint.conditions.ready != false || endpoint.isAmong(avoided))
      && hosts.count < Self.hostsPerSlice
    {
      hosts += endpoint.addresses.compactMap { IPAddress($0) }.map {
        Host(address: $0, hostname: endpoint.hostname)
      }
    }
    let ports = slice.ports.compactMap { Self.port($0.name ?? "", $0.protocol ?? "", $0.port ?? 0) }
    let index = position(of: key.name, in: service)
    serviceBySlice[key] = service
    slicesByService[service, default: []].insert(
      Slice(name: key.name, hosts: hosts, avoided: avoided, ports: ports), at: index)
    for host in hosts { slicesByAddress[host.address, default: []].insert(key) }
  }

  mutating func removeSlice(_ key: ObjectKey) {
    guard let service = serviceBySlice.removeValue(forKey: key) else { return }
    let index = position(of: key.name, in: service)
    let old = slicesByService[service]?.remove(at: index)
    if slicesByService[service]?.isEmpty == true { slicesByService[service] = nil }
    for host in old?.namedHosts ?? [] {
      slicesByAddress[host.address]?.remove(key)
      if slicesByAddress[host.address]?.isEmpty == true { slicesByAddress[host.address] = nil }
    }
  }

  mutating func removeAllSlices() { (slicesByService, serviceBySlice, slicesByAddress) = ([:], [:], [:]) }

  private static func port(_ name: String, _ transport: String, _ number: Int) -> Port? {
    guard let number = UInt16(exactly: number), number > 0 else { return nil }
    return Port(name: name, transport: transport.isEmpty ? "tcp" : transport.lowercased(), number: number)
  }
}
