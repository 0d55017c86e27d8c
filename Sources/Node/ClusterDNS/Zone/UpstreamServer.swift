package import KubeObject
import Primitives

/// A recursive DNS server for the names outside the cluster.
package struct UpstreamServer: Hashable, Sendable, CustomStringConvertible {
  package var address: IPAddress
  /// The name or number of the interface through which a link-local address is reached (RFC 4007, section 11).
  package var zone: String?
  package var port = 53

  /// Parses `ADDRESS`, `ADDRESS:PORT` or `[ADDRESS]:PORT`. An IPv6 address may end with `%ZONE`.
  package init?(_ text: some StringProtocol) {
    let text = String(text)
    if let server = Self(host: text[...]) {
      self = server
      return
    }
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]), port > 0
    else { return nil }
    let host = text[..<colon]
    let isBracketed = host.first == "[" && host.last == "]"
    guard let server = Self(host: isBracketed ? host.dropFirst().dropLast() : host),
      server.address.isIPv6 == isBracketed
    else { return nil }
    self = server
    self.port = Int(port)
  }

  init(address: IPAddress) { self.address = address }

  private init?(host: Substring) {
    let parts = host.split(separator: "%", maxSplits: 1, omittingEmptySubsequences: false)
    guard let address = IPAddress(parts[0]) else { return nil }
    self.address = address
    guard parts.count == 2 else { return }
    guard address.isIPv6, !parts[1].isEmpty, !parts[1].contains(":") else { return nil }
    zone = String(parts[1])
  }

  /// The first three name servers of a resolv.conf, which are those that the C library uses.
  package static func all(inResolvConf text: String) -> [UpstreamServer] {
    let servers = text.split(whereSeparator: \.isNewline).compactMap { line -> UpstreamServer? in
      let words = line.split { $0.isWhitespace || $0 == ";" || $0 == "#" }
      guard line.hasPrefix("nameserver"), words.count >= 2, words[0] == "nameserver"
      else { return nil }
      return UpstreamServer(host: words[1])
    }
    return Array(servers.prefix(3))
  }

  package var description: String {
    HostText.joined(address.text + (address.isIPv6 ? zone.map { "%" + $0 } ?? "" : ""), port: port)
  }
}
