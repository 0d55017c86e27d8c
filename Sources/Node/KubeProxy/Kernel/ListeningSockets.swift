internal import Glibc
internal import KubeObject
internal import NFTables
internal import Netlink

/// The sockets of this network namespace that wait for clients. Unlike /proc, sock_diag(7) visits no TCP connection.
enum ListeningSockets {
  static let pollInterval = Duration.seconds(2)
  /// While no Service has the node's address, they are listed all the same: a program must have been seen before it
  /// stops, and the first LoadBalancer may come after that. The kernel does not announce new listeners.
  static let idlePollInterval = Duration.seconds(30)

  private static let byFamily: UInt16 = 20
  /// `INET_DIAG_CGROUP_ID`, since Linux 5.8. It follows a header of 72 bytes.
  private static let cgroupAttribute: UInt16 = 21
  /// `TCP_LISTEN`, and `TCP_CLOSE`, which a UDP socket has unless it is connected.
  private static let states: [(TransportProtocol, UInt32)] = [(.tcp, 1 << 10), (.udp, 1 << 7)]

  /// Each has the ID of the cgroup v2 in which it was created, or 0.
  static func all() throws -> [(socket: Frontend, cgroup: UInt64)] {
    let socket = try NetlinkSocket(.socketDiagnostics)
    var found: [(socket: Frontend, cgroup: UInt64)] = []
    for (family, number) in [(IPAddress.Family.v4, AF_INET), (.v6, AF_INET6)] {
      for (transport, mask) in states {
        // A `struct inet_diag_req_v2`. Each response is a `struct inet_diag_msg`.
        var header: [UInt8] = [UInt8(number), transport.rawValue, 0, 0]
        header += withUnsafeBytes(of: mask) { Array($0) } + [UInt8](repeating: 0, count: 48)
        try socket.dump(NetlinkMessage(type: byFamily, header: header)) { message in
          let bytes = message.payload
          guard bytes.count >= 72 else { return }
          let address = IPAddress(
            family, bytes[8...].prefix(family.bits / 8).reduce(0) { $0 << 8 | UInt128($1) })
          let port = UInt16(bytes[4]) << 8 | UInt16(bytes[5])
          let cgroup: UInt64? = message.attributes(afterHeaderOf: 72)[cgroupAttribute]?.hostInteger(at: 0)
          found.append((Frontend(address: address.unmapped, transport: transport, port: port), cgroup ?? 0))
        }
      }
    }
    return found
  }

  /// Whether rules can look for them, which needs the module nft_socket.
  static func canBeMatched() async -> Bool {
    (try? await NFTablesForwarder.checkSupport(of: NetworkLayout(matchesSockets: true))) != nil
  }
}
