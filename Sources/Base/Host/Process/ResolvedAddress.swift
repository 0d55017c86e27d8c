import Glibc

/// One of the addresses that this machine's resolver has for a host.
package struct ResolvedAddress {
  private let family: Int32
  /// The `sockaddr` of its family.
  private let bytes: [UInt8]

  /// Returns the addresses in the resolver's order, or none if it fails. Blocks while the resolver works.
  package static func all(of host: String, port: Int = 0) -> [ResolvedAddress] {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(host, String(port), &hints, &list) == 0, let first = list else { return [] }
    defer { freeaddrinfo(first) }
    return sequence(first: first.pointee) { $0.ai_next?.pointee }.map { entry in
      let bytes = UnsafeRawBufferPointer(start: entry.ai_addr, count: Int(entry.ai_addrlen))
      return ResolvedAddress(family: entry.ai_family, bytes: Array(bytes))
    }
  }

  package var ip: String? { text(flags: NI_NUMERICHOST) }

  /// The name that a reverse lookup gives, if there is one. Blocks while the resolver works.
  package func lookUpName() -> String? { text(flags: NI_NAMEREQD) }

  /// Binds a socket as a server would, and closes it again. Returns the errno if the kernel refuses the address.
  package func bindError() -> Int32? {
    let descriptor = socket(family, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var enabled: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &enabled, socklen_t(MemoryLayout<Int32>.size))
    return withSocketAddress { bind(descriptor, $0, $1) == 0 ? nil : errno }
  }

  private func text(flags: Int32) -> String? {
    var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    guard withSocketAddress({ getnameinfo($0, $1, &text, socklen_t(text.count), nil, 0, flags) }) == 0 else {
      return nil
    }
    return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
  }

  private func withSocketAddress<Value>(_ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value) -> Value {
    bytes.withUnsafeBytes {
      body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
  }
}
