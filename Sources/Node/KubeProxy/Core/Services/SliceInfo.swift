internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NFTables

/// What the proxy keeps of an EndpointSlice: the endpoints that serve, or would if their nodes were not silent.
struct SliceInfo: Equatable, Sendable {
  struct Port: Equatable, Sendable {
    var name: String
    var transport: TransportProtocol
    var port: UInt16
  }

  struct Member: Equatable, Sendable {
    enum Location: Sendable {
      case thisNode
      case otherNode
      case unknown
    }

    enum State: Sendable {
      case ready
      /// It gets new connections only if no endpoint is ready (KEP-1669).
      case terminating
      /// Its node is silent, so it gets no new connections.
      case avoided
    }

    var address: IPAddress
    var zoneHints: [String]
    /// Whether the node hints name this node, or nil if there are none.
    var isHintedForNode: Bool?
    var location: Location
    var state: State
  }

  var ports: [Port]
  var members: [Member]

  /// The ports of a Service that the members serve, each with their own port for it.
  var targets: [(key: EndpointSelection.Key, port: UInt16)] {
    guard let family = members.first?.address.family else { return [] }
    return ports.map {
      (EndpointSelection.Key(name: $0.name, transport: $0.transport, family: family), $0.port)
    }
  }

  init(_ slice: EndpointSlice, nodeName: String) {
    ports = slice.ports.compactMap { port in
      guard let transport = TransportProtocol(field: port.protocol ?? ""),
        let number = UInt16(port: port.port ?? 0)
      else { return nil }
      return Port(name: port.name ?? "", transport: transport, port: number)
    }
    let family = IPAddress.Family(rawValue: slice.addressType)
    let avoided = slice.avoidedAddresses
    members = slice.endpoints.compactMap { endpoint -> Member? in
      let conditions = endpoint.conditions
      let state: Member.State
      // This node reaches its own pods, whoever else does not.
      if conditions.ready != false || (endpoint.isAmong(avoided) && endpoint.nodeName == nodeName) {
        state = .ready
      } else if conditions.serving != false, conditions.terminating == true {
        state = .terminating
      } else if endpoint.isAmong(avoided) {
        state = .avoided
      } else {
        return nil
      }
      guard let address = endpoint.addresses.first.flatMap({ IPAddress($0) }),
        address.family == family
      else { return nil }
      let nodeHints = endpoint.hints?.forNodes.map(\.name) ?? []
      return Member(
        address: address, zoneHints: endpoint.hints?.forZones.map(\.name) ?? [],
        isHintedForNode: nodeHints.isEmpty ? nil : nodeHints.contains(nodeName),
        location: endpoint.nodeName.map { $0 == nodeName ? .thisNode : .otherNode } ?? .unknown,
        state: state)
    }
  }
}
