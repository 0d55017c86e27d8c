import KubeObject

/// An IPv4 route of this machine.
struct HostRoute: Equatable {
  var destination: CIDR
  var link: String

  static var current: [HostRoute] { all(in: SystemFile.text("/proc/self/net/route")) }

  /// Leaves out the default route, and the halves with which a VPN overrides it.
  static func all(in table: String) -> [HostRoute] {
    table.split(separator: "\n").compactMap { line in
      let fields = line.split(whereSeparator: \.isWhitespace)
      guard fields.count >= 8, let address = UInt32(fields[1], radix: 16),
        let mask = UInt32(fields[7], radix: 16),
        mask.nonzeroBitCount >= 8,
        let destination = CIDR(
          address: IPAddress(.v4, UInt128(UInt32(bigEndian: address))), prefix: mask.nonzeroBitCount)
      else { return nil }
      return HostRoute(destination: destination, link: String(fields[0]))
    }
  }
}
