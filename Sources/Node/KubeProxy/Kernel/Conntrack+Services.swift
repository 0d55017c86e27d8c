internal import KubeObject
internal import NFTables
internal import Netlink

/// The flows that a change of Services has made stale.
extension Conntrack {
  private static let filterByProtocol: UInt32 = 1 << 3
  private static let hasSeenReply: UInt32 = 1 << 1
  /// `IPS_DST_NAT`.
  private static let hasDestinationNAT: UInt32 = 1 << 5
  private static let protocolInfo: UInt16 = 4
  /// From SYN_SENT to CLOSE_WAIT.
  private static let openStates: ClosedRange<UInt8> = 1...5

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

  /// Returns how many flows were deleted, and the TCP connections among them as each of their ends sees them.
  func delete(_ lost: LostConnections) throws(NetlinkError) -> (
    count: Int, connections: [(client: SocketEnds, server: SocketEnds)]
  ) {
    var connections: [(client: SocketEnds, server: SocketEnds)] = []
    var deletions: [NetlinkMessage] = []
    for family in Set(lost.frontends.map(\.address.family)) {
      // From Linux 5.15 on, this spares us the entries that are not of a Service.
      var request = Self.listRequest(family)
      request.add(Attribute.status, Self.hasDestinationNAT.bigEndian.hostBytes)
      try socket.dump(request) { message in
        let flow = message.netfilterAttributes
        // Most entries are of closed connections, so the state is read first. Only TCP has this one.
        let state = flow.nested(Self.protocolInfo).nested(1)[1]?.first
        if let state, !Self.openStates.contains(state) { return }
        let transport: TransportProtocol = state == nil ? .udp : .tcp
        // A connection that was not translated goes to a pod's own address, and no other pod can serve it.
        guard let client = Self.ends(of: flow.nested(Attribute.original), transport),
          let server = Self.ends(of: flow.nested(Attribute.reply), transport), client.remote != server.local,
          case let frontend = Frontend(
            address: client.remote.address, transport: transport, port: client.remote.port),
          lost.contains(server.local, through: frontend)
        else { return }
        if transport == .tcp { connections.append((client, server)) }
        deletions.append(Self.deletion(of: flow, family))
      }
    }
    try perform(deletions)
    return (deletions.count, connections)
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

  private static func ends(of tuple: NetlinkAttributes, _ transport: TransportProtocol) -> SocketEnds? {
    guard let local = end(of: tuple, transport, source: true),
      let remote = end(of: tuple, transport, source: false)
    else { return nil }
    return (local, remote)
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
