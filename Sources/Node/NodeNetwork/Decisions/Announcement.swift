internal import KubeObject

/// A packet that tells all neighbors which hardware address an IP address now has.
struct Announcement: Equatable, Sendable {
  var address: IPAddress
  var linkIndex: Int32
  var hardwareAddress: [UInt8]

  var etherType: UInt16 { address.isIPv6 ? 0x86dd : 0x0806 }

  /// The group of all nodes, or broadcast.
  var destination: [UInt8] { address.isIPv6 ? [0x33, 0x33, 0, 0, 0, 1] : [UInt8](repeating: 0xff, count: 6) }

  /// What follows the Ethernet header.
  var payload: [UInt8] { address.isIPv6 ? neighborAdvertisement : arpAnnouncement }

  /// A request for the sender's own address (RFC 5227, section 2.3).
  private var arpAnnouncement: [UInt8] {
    let header: [UInt8] = [0, 1, 8, 0, 6, 4, 0, 1]
    return Array([header, hardwareAddress, address.bytes, [0, 0, 0, 0, 0, 0], address.bytes].joined())
  }

  /// An unsolicited advertisement with the override flag (RFC 4861, section 7.2.6).
  private var neighborAdvertisement: [UInt8] {
    let endpoints = address.bytes + IPAddress(.v6, 0xff02 << 112 | 1).bytes
    var message = Array([[136, 0, 0, 0, 0x20, 0, 0, 0], address.bytes, [2, 1], hardwareAddress].joined())
    let (length, icmp) = (UInt8(message.count), UInt8(58))
    let checksum = Self.checksum(of: Array([endpoints, [0, 0, 0, length, 0, 0, 0, icmp], message].joined()))
    message[2] = UInt8(checksum >> 8)
    message[3] = UInt8(checksum & 0xff)
    return Array([[0x60, 0, 0, 0, 0, length, icmp, 255], endpoints, message].joined())
  }

  /// The Internet checksum (RFC 1071) of an even number of bytes.
  static func checksum(of bytes: [UInt8]) -> UInt16 {
    var sum = stride(from: 0, to: bytes.count, by: 2).reduce(0) {
      $0 + Int(bytes[$1]) << 8 + Int(bytes[$1 + 1])
    }
    while sum > 0xffff { sum = sum & 0xffff + sum >> 16 }
    return ~UInt16(sum)
  }
}

extension Announcement {
  /// Parses what follows the Ethernet header. Fails unless it has the form that a node sends.
  init?(payload: [UInt8], family: IPAddress.Family, linkIndex: Int32) {
    let (addressBytes, hardwareBytes) = family == .v4 ? (14..<18, 8..<14) : (48..<64, 66..<72)
    guard payload.count >= max(addressBytes.upperBound, hardwareBytes.upperBound),
      let address = IPAddress(bytes: Array(payload[addressBytes]))
    else { return nil }
    self.init(address: address, linkIndex: linkIndex, hardwareAddress: Array(payload[hardwareBytes]))
    guard payload.starts(with: self.payload) else { return nil }
  }
}
