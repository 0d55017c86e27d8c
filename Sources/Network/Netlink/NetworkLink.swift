/// A network interface of this network namespace.
package struct NetworkLink: Equatable, Sendable {
  /// An entry of the kernel's ARP or neighbor discovery cache.
  package struct Neighbor: Sendable {
    /// 4 or 16 bytes in network order.
    package var address: [UInt8]
    /// Whether it has responded lately.
    package var isReachable: Bool
  }

  private static let ethernetType: UInt16 = 1

  package var index: UInt32
  package var name: String
  /// Nil unless the link is an Ethernet.
  package var hardwareAddress: [UInt8]?

  package init(index: UInt32, name: String, hardwareAddress: [UInt8]?) {
    self.index = index
    self.name = name
    self.hardwareAddress = hardwareAddress
  }

  package static func list() throws(NetlinkError) -> [NetworkLink] {
    // RTM_GETLINK with a `struct ifinfomsg`, and the attributes IFLA_ADDRESS and IFLA_IFNAME.
    let request = NetlinkMessage(type: 18, header: [UInt8](repeating: 0, count: 16))
    var links: [NetworkLink] = []
    try NetlinkSocket(.route).dump(request) { message in
      let (header, attributes) = (message.payload[...], message.attributes(afterHeaderOf: 16))
      guard let index = header.hostInteger(at: 4, as: UInt32.self), let name = attributes.text(3) else {
        return
      }
      let address = header.hostInteger(at: 2) == ethernetType ? attributes[1].map { Array($0) } : nil
      links.append(NetworkLink(index: index, name: name, hardwareAddress: address))
    }
    return links
  }

  /// Includes those that have stopped responding, but no multicast groups.
  package static func neighbors(on index: UInt32) throws(NetlinkError) -> [Neighbor] {
    // RTM_GETNEIGH with a `struct ndmsg`, the attribute NDA_DST, and the states NUD_REACHABLE and NUD_NOARP.
    let request = NetlinkMessage(type: 30, header: [UInt8](repeating: 0, count: 12))
    var neighbors: [Neighbor] = []
    try NetlinkSocket(.route).dump(request) { message in
      let header = message.payload[...]
      guard header.hostInteger(at: 4) == index, let state = header.hostInteger(at: 8, as: UInt16.self),
        state & 0x40 == 0, let address = message.attributes(afterHeaderOf: 12)[1]
      else { return }
      neighbors.append(Neighbor(address: Array(address), isReachable: state & 0x02 != 0))
    }
    return neighbors
  }
}
