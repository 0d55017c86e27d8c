package import KubeObject

/// A machine's statement that it has an address: an announcement, or the response to a solicitation.
package struct AddressClaim: Equatable, Sendable {
  package var address: IPAddress
  package var hardwareAddress: [UInt8]
  package var isResponse: Bool

  /// Parses an ARP packet, or a neighbor advertisement whose first option is the hardware address.
  package init?(payload: [UInt8], family: IPAddress.Family) {
    let (addressBytes, hardwareBytes) = family == .v4 ? (14..<18, 8..<14) : (48..<64, 66..<72)
    guard payload.count >= max(addressBytes.upperBound, hardwareBytes.upperBound),
      let address = IPAddress(bytes: Array(payload[addressBytes]))
    else { return nil }
    self.address = address
    hardwareAddress = Array(payload[hardwareBytes])
    // The operation of ARP, or the flag "solicited".
    isResponse = family == .v4 ? payload[7] == 2 : payload[44] & 0x40 != 0
  }
}
