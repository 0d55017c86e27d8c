internal import Glibc
internal import Host
internal import PKI

/// Whether a peer's certificate names the address that its connection comes from, by etcd's rules: a certificate
/// without names passes, and a DNS name counts if it resolves to the address or the address resolves to it.
struct AddressCheck: Sendable {
  private let certificate: Certificate
  private let address: String

  init(_ certificate: Certificate, address: String) {
    self.certificate = certificate
    // A socket that serves both families reports IPv4 clients as mapped addresses.
    let isMapped = address.hasPrefix("::ffff:") && address.contains(".")
    self.address = isMapped ? String(address.dropFirst(7)) : address
  }

  var passesWithoutLookup: Bool {
    let names = certificate.alternativeNames
    return (names.dns.isEmpty && names.addresses.isEmpty) || certificate.matches(ip: address)
  }

  /// Blocks while the resolver works.
  func passesWithLookup(by lookUp: (String, Int32) -> [String] = Self.lookUp) -> Bool {
    let names = certificate.alternativeNames.dns.filter { !$0.utf8.contains(0) }.map { $0.lowercased() }
    guard !names.isEmpty else { return false }
    let (wildcards, exact) = (names.filter { $0.hasPrefix("*.") }, names.filter { !$0.hasPrefix("*.") })
    if exact.contains(where: { lookUp($0, NI_NUMERICHOST).contains(address) }) { return true }
    return lookUp(address, NI_NAMEREQD).contains { name in
      exact.contains(name) || wildcards.contains { name.hasSuffix($0.dropFirst()) }
    }
  }

  /// Resolves `host`, and returns its addresses, or with `NI_NAMEREQD` their names.
  private static func lookUp(_ host: String, as flags: Int32) -> [String] {
    ResolvedAddress.all(of: host).compactMap {
      (flags == NI_NAMEREQD ? $0.lookUpName() : $0.ip)?.lowercased()
    }
  }
}
