internal import KubeObject
internal import KubeTypes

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
    /// Only the ready ones.
    var hosts: [Host]
    var ports: [Port]
  }

  /// By namespace and name.
  private(set) var services: [String: [String: Entry]] = [:]
  private(set) var serviceByAddress: [IPAddress: ObjectKey] = [:]
  /// By Service, and by the name of the slice.
  private var slicesByService: [ObjectKey: [String: Slice]] = [:]
  private var serviceBySlice: [ObjectKey: ObjectKey] = [:]
  private var slicesByAddress: [IPAddress: [ObjectKey]] = [:]

  subscript(key: ObjectKey) -> Entry? { services[key.namespace]?[key.name] }

  func slices(of service: ObjectKey) -> [Slice] {
    (slicesByService[service] ?? [:]).sorted { $0.key < $1.key }.map(\.value)
  }

  func endpoints(at address: IPAddress) -> [(service: ObjectKey, host: Host)] {
    (slicesByAddress[address] ?? []).sorted().compactMap { key in
      guard let service = serviceBySlice[key],
        let host = slicesByService[service]?[key.name]?.hosts.first(where: { $0.address == address })
      else { return nil }
      return (service, host)
    }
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
    let hosts = slice.endpoints.filter { $0.conditions.ready ?? true }.flatMap { endpoint in
      endpoint.addresses.compactMap { IPAddress($0) }.map { Host(address: $0, hostname: endpoint.hostname) }
    }
    let ports = slice.ports.compactMap { Self.port($0.name ?? "", $0.protocol ?? "", $0.port ?? 0) }
    serviceBySlice[key] = service
    slicesByService[service, default: [:]][key.name] = Slice(hosts: hosts, ports: ports)
    for host in hosts { slicesByAddress[host.address, default: []].append(key) }
  }

  mutating func removeSlice(_ key: ObjectKey) {
    guard let service = serviceBySlice.removeValue(forKey: key),
      let old = slicesByService[service]?.removeValue(forKey: key.name)
    else { return }
    if slicesByService[service]?.isEmpty == true { slicesByService[service] = nil }
    for host in old.hosts {
      let rest = (slicesByAddress[host.address] ?? []).filter { $0 != key }
      slicesByAddress[host.address] = rest.isEmpty ? nil : rest
    }
  }

  mutating func removeAllSlices() { (slicesByService, serviceBySlice, slicesByAddress) = ([:], [:], [:]) }

  private static func port(_ name: String, _ transport: String, _ number: Int) -> Port? {
    guard let number = UInt16(exactly: number), number > 0 else { return nil }
    return Port(name: name, transport: transport.isEmpty ? "tcp" : transport.lowercased(), number: number)
  }
}
