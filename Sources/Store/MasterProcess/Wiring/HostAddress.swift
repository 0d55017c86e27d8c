import Glibc
import Host

/// One of the IP addresses that a host has for this machine's resolver.
struct HostAddress: Hashable, Sendable {
  enum Place: Sendable {
    case loopback, thisMachine, elsewhere
  }

  var ip: String
  var place: Place

  /// Returns the addresses in the resolver's order, or none if it fails. Blocks while the resolver works.
  static func all(of host: String) -> [HostAddress] {
    ResolvedAddress.all(of: host).compactMap { address in
      guard let ip = address.ip else { return nil }
      if ip == "::1" || ip.hasPrefix("127.") { return HostAddress(ip: ip, place: .loopback) }
      // Only the kernel knows all that it lets a process listen on.
      return HostAddress(ip: ip, place: address.bindError() == EADDRNOTAVAIL ? .elsewhere : .thisMachine)
    }
  }
}
