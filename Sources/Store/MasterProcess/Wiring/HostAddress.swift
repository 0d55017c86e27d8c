import Glibc

/// One of the IP addresses that a host has for this machine's resolver.
struct HostAddress: Hashable, Sendable {
  enum Place: Sendable {
    case loopback, thisMachine, elsewhere
  }

  var ip: String
  var place: Place

  /// Returns the addresses in the resolver's order, or none if it fails. Blocks while the resolver works.
  static func all(of host: String) -> [HostAddress] {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(host, nil, &hints, &list) == 0, let first = list else { return [] }
    defer { freeaddrinfo(first) }
    return sequence(first: first.pointee) { $0.ai_next?.pointee }.compactMap { entry in
      var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
      guard
        getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST)
          == 0
      else { return nil }
      let ip = String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
      if ip == "::1" || ip.hasPrefix("127.") { return HostAddress(ip: ip, place: .loopback) }
      return HostAddress(ip: ip, place: isForeign(entry) ? .elsewhere : .thisMachine)
    }
  }

  /// Only the kernel knows all that it lets a process listen on, so this binds a socket to port 0.
  private static func isForeign(_ entry: addrinfo) -> Bool {
    let descriptor = socket(entry.ai_family, entry.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return bind(descriptor, entry.ai_addr, entry.ai_addrlen) != 0 && errno == EADDRNOTAVAIL
  }
}
