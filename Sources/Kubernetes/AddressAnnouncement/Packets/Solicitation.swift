package import KubeObject
internal import RawPackets

/// A packet that asks the link who has an address. The sender's own kernel does not respond to it.
///
/// Unlike the probe of RFC 5227 it names the sender's own address. Otherwise a machine that is just checking the
/// target for itself would take it for a conflict.
package struct Solicitation: LinkPacket, Equatable, Sendable {
  package var target: IPAddress
  package var sender: IPAddress
  package var hardwareAddress: [UInt8]

  package init(target: IPAddress, sender: IPAddress, hardwareAddress: [UInt8]) {
    self.target = target
    self.sender = sender
    self.hardwareAddress = hardwareAddress
  }

  /// The target's solicited-node group (RFC 4291, section 2.7.1).
  private var group: [UInt8] {
    IPAddress(.v6, 0xff02 << 112 | 0x1_ff00_0000 | target.number & 0xff_ffff).bytes
  }

  package var destination: [UInt8] { target.isIPv6 ? [0x33, 0x33] + group.suffix(4) : Self.broadcast }

  package var payload: [UInt8] {
    guard target.isIPv6 else {
      return Self.arpRequest(from: hardwareAddress, sender.bytes, for: target.bytes)
    }
    let message = Array([[135, 0, 0, 0, 0, 0, 0, 0], target.bytes, [1, 1], hardwareAddress].joined())
    return IPPacket.encode(.icmpv6, message, from: sender.bytes, to: group)
  }
}
