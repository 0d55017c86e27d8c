internal import KubeObject
internal import Netlink

/// The cluster IPs that the proxy puts on the loopback interface, so that connections to them end at its sockets.
enum LoopbackAddresses {
  /// Tells them from the addresses of other programs.
  static let owner: UInt8 = 116

  static func add(_ ip: IPAddress) throws(NetlinkError) { try InterfaceAddresses().add(address(ip)) }

  static func remove(_ ip: IPAddress) throws(NetlinkError) { try InterfaceAddresses().remove(address(ip)) }

  static func removeAll(except kept: Set<IPAddress> = []) throws(NetlinkError) {
    let addresses = try InterfaceAddresses()
    for address in try addresses.list() where address.owner == owner {
      guard address.interface == InterfaceAddresses.Address.loopback, let ip = address.ip, !kept.contains(ip)
      else { continue }
      try addresses.remove(address)
    }
  }

  private static func address(_ ip: IPAddress) -> InterfaceAddresses.Address {
    InterfaceAddresses.Address(
      bytes: ip.bytes, prefix: ip.family.bits, interface: InterfaceAddresses.Address.loopback, owner: owner)
  }
}
