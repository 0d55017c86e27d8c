/// Builds IPv4 and IPv6 packets for raw sockets.
package enum IPPacket {
  package enum Transport: UInt8, Sendable {
    case tcp = 6
    case icmpv6 = 58

    fileprivate var checksumOffset: Int { self == .tcp ? 16 : 2 }
  }

  /// Returns the IP header and `message`, whose checksum must be zero and is filled in. Both addresses have 4 or
  /// 16 bytes. The hop limit is 255, which neighbor discovery requires (RFC 4861, section 7.1).
  package static func encode(
    _ transport: Transport, _ message: [UInt8], from source: [UInt8], to destination: [UInt8]
  ) -> [UInt8] {
    precondition(source.count == destination.count, "a packet has one IP version")
    var message = message
    let (length, endpoints) = (bytes(UInt16(message.count)), source + destination)
    // The pseudo-headers of both versions have the same sum (RFC 9293, section 3.1).
    let sum = checksum(of: Array([endpoints, [0, transport.rawValue], length, message].joined()))
    message.replaceSubrange(transport.checksumOffset..<transport.checksumOffset + 2, with: bytes(sum))
    if source.count == 16 {
      return Array([[0x60, 0, 0, 0], length, [transport.rawValue, 255], endpoints, message].joined())
    }
    let total = bytes(UInt16(20 + message.count))
    var header = Array(
      [[0x45, 0], total, [0, 0, 0x40, 0, 255, transport.rawValue, 0, 0], endpoints].joined())
    header.replaceSubrange(10..<12, with: bytes(checksum(of: header)))
    return header + message
  }

  /// The Internet checksum (RFC 1071).
  package static func checksum(of bytes: [UInt8]) -> UInt16 {
    var sum = 0
    for (index, byte) in bytes.enumerated() { sum += index.isMultiple(of: 2) ? Int(byte) << 8 : Int(byte) }
    while sum > 0xffff { sum = sum & 0xffff + sum >> 16 }
    return ~UInt16(sum)
  }

  /// An integer in network byte order.
  package static func bytes(_ value: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: value.bigEndian) { Array($0) }
  }
}
