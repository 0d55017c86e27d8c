package import KubeObject
package import Netlink

/// The kernel's table of flows. The numbers are those of `linux/netfilter/nfnetlink_conntrack.h`.
package struct Conntrack {
  package enum Attribute {
    package static let original: UInt16 = 1
    package static let reply: UInt16 = 2
    package static let status: UInt16 = 3
    package static let id: UInt16 = 12
    package static let zone: UInt16 = 18
    package static let filter: UInt16 = 25
    package static let statusMask: UInt16 = 26
  }

  package enum Tuple {
    package static let addresses: UInt16 = 1
    package static let transport: UInt16 = 2
    package static let protocolNumber: UInt16 = 1
    package static let destinationPort: UInt16 = 3
  }

  private static let subsystem: UInt16 = 1
  private static let (getRequest, deleteRequest): (UInt16, UInt16) = (1, 2)

  package let socket: NetlinkSocket

  package init(socket: NetlinkSocket) { self.socket = socket }

  /// Deletes the flows that have one of these addresses as their real client or server.
  package func deleteFlows(of addresses: Set<IPAddress>) throws(NetlinkError) {
    var deletions: [NetlinkMessage] = []
    for family in Set(addresses.map(\.family)) {
      try socket.dump(Self.listRequest(family)) { message in
        let flow = message.netfilterAttributes
        let ends = [Attribute.original, Attribute.reply].compactMap {
          Self.address(in: flow.nested($0), source: true)
        }
        if ends.contains(where: addresses.contains) { deletions.append(Self.deletion(of: flow, family)) }
      }
    }
    try perform(deletions)
  }

  package static func listRequest(_ family: IPAddress.Family) -> NetlinkMessage {
    request(getRequest, family)
  }

  package static func address(in tuple: NetlinkAttributes, source: Bool) -> IPAddress? {
    let addresses = tuple.nested(Tuple.addresses)
    return (addresses[source ? 1 : 2] ?? addresses[source ? 3 : 4]).flatMap { IPAddress(bytes: Array($0)) }
  }

  package func perform(_ deletions: [NetlinkMessage]) throws(NetlinkError) {
    for deletion in deletions {
      do {
        try socket.perform(deletion)
      } catch {
        if !error.isNotFound { throw error }
      }
    }
  }

  private static func request(_ type: UInt16, _ family: IPAddress.Family) -> NetlinkMessage {
    NetlinkMessage(subsystem: subsystem, request: type, family: family == .v4 ? 2 : 10)
  }

  /// A request without a tuple would delete every flow. The ID spares a newer flow with the same tuple.
  package static func deletion(of flow: NetlinkAttributes, _ family: IPAddress.Family) -> NetlinkMessage {
    var message = request(deleteRequest, family)
    message.nest(Attribute.original) { tuple in
      for part in flow.nested(Attribute.original) { tuple.add(part.type, part.value) }
    }
    for type in [Attribute.id, Attribute.zone] {
      if let value = flow[type] { message.add(type, value) }
    }
    return message
  }
}
