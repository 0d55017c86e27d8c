package import KubeObject

/// A recursive DNS server for the names outside the cluster.
package struct UpstreamServer: Equatable, Sendable, CustomStringConvertible {
  package var address: IPAddress
  package var port = 53

  /// Parses `ADDRESS`, `ADDRESS:PORT` or `[ADDRESS]:PORT`.
  package init?(_ text: some StringProtocol) {
    if let address = IPAddress(text) {
      self.address = address
      return
    }
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]), port > 0
    else {
      return nil
    }
    let host = text[..<colon]
    let isBracketed = host.first == "[" && host.last == "]"
    guard let address = IPAddress(isBracketed ? host.dropFirst().dropLast() : host),
      address.isIPv6 == isBracketed
    else { return nil }
    self.address = address
    self.port = Int(port)
  }

  /// The first three name servers of a resolv.conf, which are those that the C library uses.
  package static func all(inResolvConf text: String) -> [UpstreamServer] {
    let servers = text.split(whereSeparator: \.isNewline).compactMap { line -> UpstreamServer? in
      let words = line.split { $0.isWhitespace || $0 == ";" }
      guard line.hasPrefix("nameserver"), words.count >= 2, words[0] == "nameserver",
        IPAddress(words[1]) != nil
      else { return nil }
      return UpstreamServer(words[1])
    }
    return Array(servers.prefix(3))
  }

  package var description: String { address.isIPv6 ? "[\(address.text)]:\(port)" : "\(address.text):\(port)" }
}
