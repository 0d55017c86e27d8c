internal import Glibc

package enum RawSocket {
  /// `destination` has 4 or 16 bytes. Returns whether the kernel has taken the packet.
  package static func send(_ packet: [UInt8], to destination: [UInt8], through descriptor: Int32) -> Bool {
    let isIPv6 = destination.count == 16
    // A `sockaddr_in` or `sockaddr_in6` without a port.
    var address = withUnsafeBytes(of: sa_family_t(isIPv6 ? AF_INET6 : AF_INET)) { Array($0) }
    address += repeatElement(0, count: isIPv6 ? 6 : 2)
    address += destination
    address += repeatElement(0, count: isIPv6 ? 4 : 8)
    return address.withUnsafeBytes {
      let target = $0.baseAddress?.assumingMemoryBound(to: sockaddr.self)
      return sendto(descriptor, packet, packet.count, 0, target, socklen_t($0.count)) == packet.count
    }
  }
}
