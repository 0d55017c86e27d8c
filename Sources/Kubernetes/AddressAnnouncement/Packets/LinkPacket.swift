/// A packet of ARP or neighbor discovery.
package protocol LinkPacket {
  /// The hardware address to which it goes.
  var destination: [UInt8] { get }
  /// What follows the Ethernet header.
  var payload: [UInt8] { get }
}

extension LinkPacket {
  static var broadcast: [UInt8] { [UInt8](repeating: 0xff, count: 6) }

  /// A request of ARP for IPv4 over Ethernet (RFC 826).
  static func arpRequest(from hardwareAddress: [UInt8], _ sender: [UInt8], for target: [UInt8]) -> [UInt8] {
    Array([[0, 1, 8, 0, 6, 4, 0, 1], hardwareAddress, sender, [0, 0, 0, 0, 0, 0], target].joined())
  }
}
