internal import Glibc

/// Calls on sockets that no event loop watches. A `destination` has 4 or 16 bytes.
package enum RawSocket {
  /// Returns whether the kernel has taken the packet.
  package static func send(_ packet: [UInt8], to destination: [UInt8], through descriptor: Int32) -> Bool {
    withAddress(destination, port: 0) { sendto(descriptor, packet, packet.count, 0, $0, $1) == packet.count }
  }

  /// Returns 0 or the error number.
  package static func connect(_ descriptor: Int32, to destination: [UInt8], port: UInt16) -> Int32 {
    withAddress(destination, port: port) { Glibc.connect(descriptor, $0, $1) == 0 ? 0 : errno }
  }

  /// `body` gets a `sockaddr_in` or `sockaddr_in6`.
  private static func withAddress<Value>(
    _ destination: [UInt8], port: UInt16, _ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value
  ) -> Value {
    let isIPv6 = destination.count == 16
    var address = withUnsafeBytes(of: sa_family_t(isIPv6 ? AF_INET6 : AF_INET)) { Array($0) }
    address += IPPacket.bytes(port)
    address += repeatElement(0, count: isIPv6 ? 4 : 0)
    address += destination
    address += repeatElement(0, count: isIPv6 ? 4 : 8)
    return address.withUnsafeBytes {
      body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
  }
}
