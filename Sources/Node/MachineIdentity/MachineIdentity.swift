internal import Glibc
package import Host
package import KubeObject
internal import NIOCore
internal import Netlink

/// The name and the address of this machine, on which all components of a node have to agree.
package enum MachineIdentity {
  package static var hostName: String {
    var bytes = [CChar](repeating: 0, count: 256)
    gethostname(&bytes, bytes.count - 1)
    return String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
  }

  /// The value of `--hostname-override`, or else the host name, in lower case as upstream has it.
  package static func nodeName(override: String?) throws(CommandFailure) -> String {
    let name = (override.flatMap { $0.isEmpty ? nil : $0 } ?? hostName).lowercased()
    let labels = name.split(separator: ".", omittingEmptySubsequences: false)
    let isValid = labels.allSatisfy { label in
      !label.isEmpty && label.first != "-" && label.last != "-"
        && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
    }
    guard isValid, name.utf8.count <= 253 else {
      throw CommandFailure(
        "\(goQuoted(name)) cannot name a node: give --hostname-override a DNS name of letters, digits, - and .",
        status: .usage)
    }
    return name
  }

  /// The source address of the default route, IPv4 first. Only that route covers the addresses for documentation
  /// (RFC 5737, RFC 3849).
  package static var defaultAddress: IPAddress? {
    address(toward: "192.0.2.1") ?? address(toward: "2001:db8::1")
  }

  /// The address from which this machine reaches a host. It is never a master's floating address.
  package static func address(toward host: String) -> IPAddress? {
    guard let found = source(toward: host) else { return nil }
    let present = (try? InterfaceAddresses().list()) ?? []
    guard present.contains(where: { $0.bytes == found.bytes && $0.isTransient }) else { return found }
    // The machine reaches that address from itself, but its neighbors from a lasting one. The first may be a broadcast.
    return source(toward: IPAddress(found.family, found.number ^ 1).text)
      ?? source(toward: IPAddress(found.family, found.number ^ 2).text)
  }

  /// An address of the other family on the same link. One with a network comes before one without, which may be a
  /// load balancer's.
  package static func counterpart(of address: IPAddress) -> IPAddress? {
    guard let own = try? InterfaceAddresses().list().first(where: { $0.bytes == address.bytes }) else {
      return nil
    }
    let others = ((try? InterfaceAddresses().list(onlyPrimary: true)) ?? []).filter {
      $0.interface == own.interface && $0.bytes.count != own.bytes.count && !$0.isTransient
    }
    return (others.filter { $0.prefix < $0.bytes.count * 8 } + others).compactMap {
      IPAddress(bytes: $0.bytes)
    }
    .first(where: \.isGlobalUnicast)
  }

  /// Connecting a UDP socket finds the route, and sends nothing.
  private static func source(toward host: String) -> IPAddress? {
    guard let remote = try? SocketAddress.makeAddressResolvingHost(host, port: 9) else { return nil }
    let descriptor = socket(remote.protocol.rawValue, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard remote.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0 else { return nil }
    var local = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutableBytes(of: &local) { bytes in
      guard getsockname(descriptor, bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length) == 0
      else {
        return nil
      }
      // The offsets of sin6_addr and sin_addr.
      return IPAddress(bytes: Array(remote.protocol == .inet6 ? bytes[8..<24] : bytes[4..<8]))
    }
  }
}
