/// A route of the main table that needs no gateway.
package struct LinkRoute: Equatable, Sendable {
  /// 4 or 16 bytes in network order.
  package var destination: [UInt8]
  package var prefix: Int
  package var interface: UInt32

  /// Leaves out default routes.
  package static func list() throws(NetlinkError) -> [LinkRoute] {
    // RTM_GETROUTE with a `struct rtmsg`, and the attributes RTA_DST, RTA_OIF, RTA_GATEWAY and RTA_VIA.
    let request = NetlinkMessage(type: 26, header: [UInt8](repeating: 0, count: 12))
    let (mainTable, unicast): (UInt8, UInt8) = (254, 1)
    var routes: [LinkRoute] = []
    try NetlinkSocket(.route).dump(request) { message in
      let (header, attributes) = (message.payload, message.attributes(afterHeaderOf: 12))
      guard header.count >= 12, header[4] == mainTable, header[7] == unicast, attributes[5] == nil,
        attributes[18] == nil, let destination = attributes[1],
        let interface = attributes[4]?.hostInteger(at: 0, as: UInt32.self)
      else { return }
      routes.append(LinkRoute(destination: Array(destination), prefix: Int(header[1]), interface: interface))
    }
    return routes
  }
}
