internal import KubeObject
internal import NFTables
internal import Netlink

/// The flows that a change of Services has made stale.
extension Conntrack {
  private static let filterByProtocol: UInt32 = 1 << 3
  private static let filterByDestinationPort: UInt32 = 1 << 5
  private static let hasSeenReply: UInt32 = 1 << 1
  private static let protocolInfo: UInt16 = 4
  /// ESTABLISHED, FIN_WAIT and CLOSE_WAIT.
  private static let openStates: ClosedRange<UInt8> = 3...5

  /// Returns how many flows were deleted.
  func delete(_ stale: StaleFlows) throws(NetlinkError) -> Int {
    let tables = [TransportProtocol.udp, .tcp].flatMap { transport in
      stale.families(of: transport).map { (transport, $0) }
    }
    guard !tables.isEmpty else { return 0 }
    let nodeAddresses = Set(try InterfaceAddresses().list().compactMap(\.ip).filter { !$0.isLoopback })
    var deletions: [NetlinkMessage] = []
    for (transport, family) in tables {
      try socket.dump(Self.listRequest(transport, family)) { message in
        let flow = message.netfilterAttributes
        let status: UInt32 = flow.bigEndian(Attribute.status) ?? Self.hasSeenReply
        guard transport == .udp || status & Self.hasSeenReply == 0,
          let target = Self.end(of: flow.nested(Attribute.original), transport, source: false),
          let actual = Self.end(of: flow.nested(Attribute.reply), transport, source: true),
          stale.contains(transport, target: target, actual: actual, nodeAddresses: nodeAddresses)
        else { return }
        deletions.append(Self.deletion(of: flow, family))
      }
    }
    try perform(deletions)
    return deletions.count
  }

  /// Returns the deleted connections, as their clients see them.
  func delete(_ lost: LostConnections) throws(NetlinkError) -> [(client: Destination, server: Destination)] {
    var connections: [(client: Destination, server: Destination)] = []
    var deletions: [NetlinkMessage] = []
    for frontend in lost.frontends {
      let server = Destination(address: frontend.address, port: frontend.port)
      try socket.dump(Self.listRequest(toPortOf: server)) { message in
        let flow = message.netfilterAttributes
        guard Self.end(of: flow.nested(Attribute.original), .tcp, source: false) == server,
          let client = Self.end(of: flow.nested(Attribute.original), .tcp, source: true),
          let actual = Self.end(of: flow.nested(Attribute.reply), .tcp, source: true),
          lost.endpoints.contains(actual)
        else { return }
        connections.append((client, server))
        deletions.append(Self.deletion(of: flow, server.address.family))
      }
    }
    try perform(deletions)
    return connections
  }

  /// The TCP connections to these servers on which a client may be waiting.
  func openFlows(to lost: LostServers) throws(NetlinkError) -> [ResetTable.Flow] {
    var flows: [ResetTable.Flow] = []
    for family in [IPAddress.Family.v4, .v6] {
      try socket.dump(Self.listRequest(family)) { message in
        let flow = message.netfilterAttributes
        guard flows.count < ResetTable.maxFlows,
          let state = flow.nested(Self.protocolInfo).nested(1)[1]?.first, Self.openStates.contains(state),
          let client = Self.end(of: flow.nested(Attribute.original), .tcp, source: true),
          let target = Self.end(of: flow.nested(Attribute.original), .tcp, source: false),
          let server = Self.end(of: flow.nested(Attribute.reply), .tcp, source: true),
          case let frontend = Frontend(address: target.address, transport: .tcp, port: target.port),
          lost.contains(server, through: target == server ? nil : frontend)
        else { return }
        flows.append((client, target))
      }
    }
    return flows
  }

  /// Linux ignores the protocol before 5.8, and the status before 5.15.
  private static func listRequest(_ transport: TransportProtocol, _ family: IPAddress.Family)
    -> NetlinkMessage
  {
    var message = listRequest(family)
    message.nest(Attribute.original) {
      $0.nest(Tuple.transport) { $0.add(Tuple.protocolNumber, [transport.rawValue]) }
    }
    message.nest(Attribute.filter) { $0.add(1, filterByProtocol.hostBytes) }
    if transport == .tcp {
      message.add(Attribute.status, UInt32(0).hostBytes)
      message.add(Attribute.statusMask, hasSeenReply.bigEndian.hostBytes)
    }
    return message
  }

  private static func listRequest(toPortOf server: Destination) -> NetlinkMessage {
    var message = listRequest(server.address.family)
    message.nest(Attribute.original) { tuple in
      tuple.nest(Tuple.transport) { transport in
        transport.add(Tuple.protocolNumber, [TransportProtocol.tcp.rawValue])
        transport.add(Tuple.destinationPort, server.port.bigEndian.hostBytes)
      }
    }
    message.nest(Attribute.filter) { $0.add(1, (filterByProtocol | filterByDestinationPort).hostBytes) }
    return message
  }

  private static func end(of tuple: NetlinkAttributes, _ wanted: TransportProtocol, source: Bool)
    -> Destination?
  {
    let transport = tuple.nested(Tuple.transport)
    guard transport[Tuple.protocolNumber]?.first == wanted.rawValue,
      let address = address(in: tuple, source: source), let port: UInt16 = transport.bigEndian(source ? 2 : 3)
    else { return nil }
    return Destination(address: address, port: port)
  }
}
