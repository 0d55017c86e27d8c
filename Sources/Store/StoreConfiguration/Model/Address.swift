import Primitives

/// A host and a port to listen on or to connect to.
package struct Address: Hashable, Sendable, CustomStringConvertible {
  /// A name, an IPv4 address, or an IPv6 address without brackets. With a slash, it is the path of a Unix socket.
  package var host: String
  package var port: Int

  package init(host: String, port: Int) {
    self.host = host
    self.port = port
  }

  /// `host:port`, with an IPv6 host in brackets; nil for anything else. Ports are 1…65535.
  package init?(_ text: some StringProtocol) {
    guard let colon = text.lastIndex(of: ":") else { return nil }
    var host = String(text[..<colon])
    let digits = text[text.index(after: colon)...]
    guard !digits.isEmpty, digits.utf8.allSatisfy({ (48...57).contains($0) }),
      let port = Int(digits), (1...65535).contains(port)
    else { return nil }
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = String(host.dropFirst().dropLast())
      guard host.contains(":") else { return nil }
    } else if host.contains(":") {
      return nil
    }
    guard !host.isEmpty, host.utf8.allSatisfy(Self.mayStandInHost) else { return nil }
    self.init(host: host, port: port)
  }

  /// Also accepts `http://` or `https://` before the address, a slash after it, and surrounding whitespace.
  package init?(url text: some StringProtocol) {
    var rest = String(text).drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    for scheme in ["http://", "https://"] where rest.prefix(scheme.count).lowercased() == scheme {
      rest.removeFirst(scheme.count)
    }
    self.init(rest.hasSuffix("/") ? rest.dropLast() : rest)
  }

  private static func mayStandInHost(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"),
      UInt8(ascii: ":"), UInt8(ascii: "%"):
      true
    default: false
    }
  }

  package var isSocket: Bool { host.contains("/") }

  package var description: String {
    isSocket ? host : HostText.joined(host, port: port)
  }
}
