internal import KubeObject
internal import Netlink

/// The kernel's table of flows. The numbers are those of `linux/netfilter/nfnetlink_conntrack.h`.
struct Conntrack {
  private enum Attribute {
    static let original: UInt16 = 1
    static let reply: UInt16 = 2
    static let id: UInt16 = 12
    static let zone: UInt16 = 18
    static let filter: UInt16 = 25
  }

  private enum Tuple {
    static let addresses: UInt16 = 1
    static let transport: UInt16 = 2
    static let protocolNumber: UInt16 = 1
  }

  private static let subsystem: UInt16 = 1
  private static let (getRequest, deleteRequest): (UInt16, UInt16) = (1, 2)
  private static let filterByProtocol: UInt32 = 1 << 3

  let socket: NetlinkSocket

  /// Returns how many flows were deleted.
  func delete(_ stale: StaleFlows) throws(NetlinkError) -> Int {
    let families = stale.families
    guard !families.isEmpty else { return 0 }
    let nodeAddresses = Set(try InterfaceAddresses().list().compactMap(\.ip).filter { !$0.isLoopback })
    var deletions: [NetlinkMessage] = []
    for family in families {
      try socket.dump(Self.listRequest(family)) { message in
        let flow = message.netfilterAttributes
        guard let target = Self.udpEnd(flow.nested(Attribute.original), source: false),
          let actual = Self.udpEnd(flow.nested(Attribute.reply), source: true),
          stale.contains(target: target, actual: actual, nodeAddresses: nodeAddresses)
        else { return }
        deletions.append(Self.deletion(of: flow, family))
      }
    }
    for deletion in deletions {
      do {
        try socket.perform(deletion)
      } catch {
        if !error.isNotFound { throw error }
      }
    }
    return deletions.count
  }

  private static func request(_ type: UInt16, _ family: IPAddress.Family) -> NetlinkMessage {
    NetlinkMessage(subsystem: subsystem, request: type, family: family == .v4 ? 2 : 10)
  }

  /// Linux ignores the filter before 5.8.
  private static func listRequest(_ family: IPAddress.Family) -> NetlinkMessage {
    var message = request(getRequest, family)
    message.nest(Attribute.original) {
      $0.nest(Tuple.transport) { $0.add(Tuple.protocolNumber, [TransportProtocol.udp.rawValue]) }
    }
    message.nest(Attribute.filter) { $0.add(1, filterByProtocol.hostBytes) }
    return message
  }

  /// A request without a tuple would delete every flow. The ID spares a newer flow with the same tuple.
  private static func deletion(of flow: NetlinkAttributes, _ family: IPAddress.Family) -> NetlinkMessage {
    var message = request(deleteRequest, family)
    message.nest(Attribute.original) { tuple in
      for part in flow.nested(Attribute.original) { tuple.add(part.type, part.value) }
    }
    for type in [Attribute.id, Attribute.zone] {
      if let value = flow[type] { message.add(type, value) }
    }
    return message
  }

  private static func udpEnd(_ tuple: NetlinkAttributes, source: Bool) -> Destination? {
    let (addresses, transport) = (tuple.nested(Tuple.addresses), tuple.nested(Tuple.transport))
    guard transport[Tuple.protocolNumber]?.first == TransportProtocol.udp.rawValue,
      let bytes = addresses[source ? 1 : 2] ?? addresses[source ? 3 : 4],
      let address = IPAddress(bytes: Array(bytes)), let port: UInt16 = transport.bigEndian(source ? 2 : 3)
    else { return nil }
    return Destination(address: address, port: port)
  }
}
