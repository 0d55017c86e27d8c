package import KubeObject

/// Where the outer packets for a peer go.
package struct TunnelEndpoint: Hashable, Sendable {
  package var address: IPAddress
  package var port: Int

  package init(_ address: IPAddress, port: Int = PodEncryption.port) {
    self.address = address
    self.port = port
  }

  /// Reads `192.0.2.1:8473` or `[2001:db8::1]:8473`.
  package init?(_ text: some StringProtocol) {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]), port > 0
    else { return nil }
    let host = String(text[..<colon])
    let isBracketed = host.hasPrefix("[") && host.hasSuffix("]")
    guard let address = IPAddress(isBracketed ? String(host.dropFirst().dropLast()) : host),
      address.isIPv6 == isBracketed
    else { return nil }
    self.init(address, port: Int(port))
  }

  package var text: String { address.isIPv6 ? "[\(address.text)]:\(port)" : "\(address.text):\(port)" }
}
