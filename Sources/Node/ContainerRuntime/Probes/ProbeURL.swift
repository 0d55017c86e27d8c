internal import Primitives

/// Where an HTTP probe or hook sends its request.
package struct ProbeURL: Equatable, Sendable, CustomStringConvertible {
  package var isSecure: Bool
  /// Without brackets.
  package var host: String
  package var port: Int
  /// With the query. It begins with a slash, and has nothing that could end a request line.
  package let path: String

  package init(isSecure: Bool, host: String, port: Int, path: some StringProtocol) {
    self.isSecure = isSecure
    self.host = host
    self.port = port
    let target = path.utf8.prefix { $0 != UInt8(ascii: "#") }
    let slash = target.first == UInt8(ascii: "/") ? "" : "/"
    self.path = slash + PercentEncoding.encode(target, keeping: PercentEncoding.isVisible)
  }

  package var description: String {
    "\(isSecure ? "https" : "http")://\(HostText.joined(host, port: port))\(path)"
  }

  /// Resolves a `Location` header (RFC 3986 §5.2). Nil if it is malformed, or not of HTTP.
  package func following(_ location: String) -> ProbeURL? {
    if location.hasPrefix("//") { return Self.absolute(location.dropFirst(2), isSecure: isSecure) }
    let first = location.prefix { !"/?#".contains($0) }
    if first.contains(":") {
      let scheme = first.lowercased()
      let rest = location.dropFirst(first.count)
      guard scheme == "http:" || scheme == "https:", rest.hasPrefix("//") else { return nil }
      return Self.absolute(rest.dropFirst(2), isSecure: scheme == "https:")
    }
    let own = path.prefix { $0 != "?" }
    let base =
      location.hasPrefix("/") ? "" : first.isEmpty ? own : own[...(own.lastIndex(of: "/") ?? own.startIndex)]
    return ProbeURL(isSecure: isSecure, host: host, port: port, path: Self.withoutDots(base + location))
  }

  private static func absolute(_ text: Substring, isSecure: Bool) -> ProbeURL? {
    let authority = text.prefix { !"/?#".contains($0) }
    var host = authority.split(separator: "@", omittingEmptySubsequences: false).last ?? ""
    var port = isSecure ? 443 : 80
    if let colon = host.lastIndex(of: ":"), !host.hasSuffix("]") {
      guard let number = UInt16(host[colon...].dropFirst()), number > 0 else { return nil }
      port = Int(number)
      host = host[..<colon]
    }
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    guard !host.isEmpty else { return nil }
    return ProbeURL(
      isSecure: isSecure, host: String(host), port: port, path: withoutDots(text[authority.endIndex...]))
  }

  private static func withoutDots(_ target: Substring) -> String {
    let path = target.prefix { $0 != "?" && $0 != "#" }
    let segments = path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
    var kept: [Substring] = []
    for segment in segments where segment != "." {
      if segment == ".." { _ = kept.popLast() } else { kept.append(segment) }
    }
    if segments.last == "." || segments.last == ".." { kept.append("") }
    return "/" + kept.joined(separator: "/") + target[path.endIndex...]
  }
}
