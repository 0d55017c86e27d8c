package import KubeObject
internal import RawPackets

/// A packet that tells all neighbors which hardware address an IP address now has.
package struct Announcement: LinkPacket, Equatable, Sendable {
  package var address: IPAddress
  package var linkIndex: Int32
  package var hardwareAddress: [UInt8]

  package init(address: IPAddress, linkIndex: Int32, hardwareAddress: [UInt8]) {
    self.address = address
    self.linkIndex = linkIndex
    self.hardwareAddress = hardwareAddress
  }

  /// The group of all nodes, or broadcast.
  package var destination: [UInt8] { address.isIPv6 ? [0x33, 0x33, 0, 0, 0, 1] : Self.broadcast }

  package var payload: [UInt8] { address.isIPv6 ? neighborAdvertisement : arpAnnouncement }

  /// A request for the sender's own address (RFC 5227, section 2.3).
  private var arpAnnouncement: [UInt8] {
    Self.arpRequest(from: hardwareAddress, address.bytes, for: address.bytes)
  }

  /// An unsolicited advertisement with the override flag (RFC 4861, section 7.2.6).
  private var neighborAdvertisement: [UInt8] {
    let message = Array([[136, 0, 0, 0, 0x20, 0, 0, 0], address.bytes, [2, 1], hardwareAddress].joined())
    return IPPacket.encode(.icmpv6, message, from: address.bytes, to: IPAddress(.v6, 0xff02 << 112 | 1).bytes)
  }
}

extension Announcement {
  /// Parses what follows the Ethernet header. Fails unless it has the form that a node sends.
  package init?(payload: [UInt8], family: IPAddress.Family, linkIndex: Int32) {
    guard let claim = AddressClaim(payload: payload, family: family) else { return nil }
    self.init(address: claim.address, linkIndex: linkIndex, hardwareAddress: claim.hardwareAddress)
    guard payload.starts(with: self.payload) else { return nil }
  }
}
