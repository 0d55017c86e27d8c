internal import KubeObject
internal import KubeTypes

/// What a DNS server knows, for its successor to answer from while no API server is reachable.
///
/// It is encoded as lists of API objects, with only the fields that DNS reads. So any release can read it.
struct ZoneSnapshot: Sendable {
  static let sizeLimit = 64 << 20
  /// In the order of the server's subscriptions.
  private static let listNames = ["nodes", "services", "endpointslices", "configmaps"]

  var members: [String: NameServer.Member]
  var directory: ServiceDirectory
  var configuration: ConfigMap?

  /// Returns the Nodes, Services, EndpointSlices and ConfigMaps, or nil if the bytes are no snapshot.
  static func lists(in bytes: [UInt8]) -> [[PackedObject]]? {
    guard let json = try? JSONValue.parse(bytes, limits: JSONLimits(maxBytes: sizeLimit, maxDepth: 16)) else {
      return nil
    }
    // Releases up to 0.4.0 do not write the last list.
    let lists = listNames.compactMap { json[$0]?.array ?? ($0 == listNames.last ? [] : nil) }
    return lists.count == listNames.count ? lists.map { $0.map { PackedObject($0) } } : nil
  }

  /// Encodes one object at a time, because a tree of them all takes many times the memory.
  func encoded() -> [UInt8] {
    var lists = [[UInt8]](repeating: [], count: Self.listNames.count)
    func add(_ object: JSONValue, to index: Int) {
      if !lists[index].isEmpty { lists[index].append(UInt8(ascii: ",")) }
      lists[index] += object.encoded()
    }
    for (name, member) in members { add(Self.node(name, member).json, to: 0) }
    for (namespace, entries) in directory.services {
      for (name, entry) in entries { add(Self.service(name, in: namespace, entry).json, to: 1) }
    }
    for (service, slices) in directory.slicesByService {
      for slice in slices { add(Self.endpointSlice(slice, of: service).json, to: 2) }
    }
    if let configuration { add(configuration.json, to: 3) }
    var bytes: [UInt8] = []
    for (name, list) in zip(Self.listNames, lists) {
      let opening = bytes.isEmpty ? "{" : "],"
      bytes += "\(opening)\"\(name)\":[".utf8
      bytes += list
    }
    return bytes + "]}".utf8
  }

  private static func node(_ name: String, _ member: NameServer.Member) -> Node {
    var node = Node()
    node.metadata.name = name
    node.spec.podCIDRs = member.podRanges.map(\.text)
    node.status.addresses = member.addresses.enumerated().map { index, address in
      NodeAddress.with {
        $0.type = index < member.internalCount ? "InternalIP" : "ExternalIP"
        $0.address = address.text
      }
    }
    return node
  }

  private static func service(_ name: String, in namespace: String, _ entry: ServiceDirectory.Entry)
    -> Service
  {
    var service = Service()
    service.metadata.namespace = namespace
    service.metadata.name = name
    service.spec.clusterIPs = entry.addresses.map(\.text)
    service.spec.ports = entry.ports.map { port in
      ServicePort.with {
        ($0.name, $0.protocol, $0.port) = (port.name, port.transport.uppercased(), Int(port.number))
      }
    }
    if case .alias(let target) = entry.kind {
      service.spec.type = "ExternalName"
      service.spec.externalName = target?.description ?? ""
    }
    return service
  }

  private static func endpointSlice(_ slice: ServiceDirectory.Slice, of service: ObjectKey) -> EndpointSlice {
    var object = EndpointSlice()
    object.metadata.namespace = service.namespace
    object.metadata.name = slice.name
    object.metadata.labels = ["kubernetes.io/service-name": service.name]
    object.ports = slice.ports.map { port in
      EndpointSlicePort.with {
        ($0.name, $0.protocol, $0.port) = (port.name, port.transport.uppercased(), Int(port.number))
      }
    }
    object.endpoints = slice.namedHosts.map { host in
      Endpoint.with { ($0.addresses, $0.hostname) = ([host.address.text], host.hostname) }
    }
    return object
  }
}
