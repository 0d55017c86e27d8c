package import KubeObject

/// The strict syntax of addresses and networks of Go's `net/netip`, which allows no leading zeros.
package enum AddressSyntax {
  /// Only an IPv6 address may have a zone.
  package static func address(_ text: String) throws(FormatError) -> (address: IPAddress, hasZone: Bool) {
    let (head, zone) = Array(text.utf8)[...].cut(at: "%")
    if let address = IPAddress(head.text), zone == nil || (address.isIPv6 && zone != []) {
      return (address, zone != nil)
    }
    // Go also says which rule of the syntax is broken.
    throw FormatError("ParseAddr(\(goQuoted(text))): unable to parse IP")
  }

  package static func network(_ text: String) throws(FormatError) -> CIDR {
    func invalid(_ reason: String) -> FormatError {
      FormatError("netip.ParsePrefix(\(goQuoted(text))): \(reason)")
    }
    let bytes = Array(text.utf8)
    guard let slash = bytes.lastIndex(of: UInt8(ascii: "/")) else { throw invalid("no '/'") }
    let parsed: (address: IPAddress, hasZone: Bool)
    do {
      parsed = try address(bytes[..<slash].text)
    } catch {
      throw invalid(error.message)
    }
    if parsed.hasZone { throw invalid("IPv6 zones cannot be present in a prefix") }
    let digits = bytes[(slash + 1)...].text
    guard let length = UInt(digits), String(length) == digits else {
      throw invalid("bad bits after slash: \(goQuoted(digits))")
    }
    guard let network = CIDR(address: parsed.address, prefix: Int(clamping: length)) else {
      throw invalid("prefix length out of range")
    }
    return network
  }
}
