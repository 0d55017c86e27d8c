/// An address and the length of its network's prefix, as in "10.96.0.0/12". The address may have host bits set.
package struct CIDR: Hashable, Sendable {
  package let address: IPAddress
  package let prefix: Int

  /// Fails if the prefix length is out of range for the address's family.
  package init?(address: IPAddress, prefix: Int) {
    guard (0...address.family.bits).contains(prefix) else { return nil }
    self.address = address
    self.prefix = prefix
  }

  /// Parses `ADDRESS/LENGTH`. The length is decimal digits, and may have leading zeros.
  package init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(parts[0]), let prefix = Int(parts[1]),
      parts[1].utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
    else { return nil }
    self.init(address: address, prefix: prefix)
  }

  /// The bits of an address that are not part of the prefix.
  package var hostMask: UInt128 { ~(UInt128.max << (address.family.bits - prefix)) }

  /// The first address of the network.
  package var network: IPAddress { IPAddress(address.family, address.number & ~hostMask) }

  /// The canonical text, without host bits.
  package var text: String { "\(network.text)/\(prefix)" }

  package func contains(_ other: IPAddress) -> Bool {
    other.family == address.family && other.number & ~hostMask == network.number
  }
}
