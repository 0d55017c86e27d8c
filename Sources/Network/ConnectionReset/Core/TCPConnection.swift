package import NIOCore

/// The two endpoints of a TCP connection.
///
/// Invariant: both have the same IP version.
package struct TCPConnection: Hashable, Sendable {
  package struct Endpoint: Hashable, Sendable {
    private static let mappedPrefix: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff]

    /// 4 or 16 bytes in network order.
    package let address: [UInt8]
    package let port: UInt16

    /// Fails unless the address has 4 or 16 bytes. An IPv4-mapped address becomes the IPv4 address that is on the wire.
    package init?(address: [UInt8], port: UInt16) {
      guard address.count == 4 || address.count == 16 else { return nil }
      self.address = address.starts(with: Self.mappedPrefix) ? Array(address.suffix(4)) : address
      self.port = port
    }

    /// Fails for a Unix socket.
    package init?(_ socket: SocketAddress) {
      guard socket.port != nil else { return nil }
      // The place of the address in a `sockaddr_in6` or a `sockaddr_in`.
      let range = socket.protocol == .inet6 ? 8..<24 : 4..<8
      let address = socket.withSockAddr { Array(UnsafeRawBufferPointer(start: $0, count: $1)[range]) }
      self.init(address: address, port: UInt16(clamping: socket.port ?? 0))
    }
  }

  package let client: Endpoint
  package let server: Endpoint

  /// Fails if the endpoints have different IP versions.
  package init?(client: Endpoint, server: Endpoint) {
    guard client.address.count == server.address.count else { return nil }
    self.client = client
    self.server = server
  }

  package var isIPv6: Bool { client.address.count == 16 }
}
