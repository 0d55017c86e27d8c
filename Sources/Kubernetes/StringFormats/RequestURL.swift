internal import KubeObject
internal import Primitives

/// An absolute URL or an absolute path, parsed as Go's `net/url` parses it.
package struct RequestURL: Equatable, Sendable {
  private typealias Bytes = ArraySlice<UInt8>

  /// In lower case. It is empty for a path.
  package private(set) var scheme = ""
  private var userInfo: [UInt8]?
  private var hostAndPort: [UInt8] = []
  /// What follows the scheme if it doesn't begin with a slash, as in `mailto:a@b`.
  private var opaque: Bytes = []
  package private(set) var escapedPath = ""
  private var rawQuery: Bytes?
  private var fragment: [UInt8] = []

  private static let hostPunctuation = "-_.~!$&'()*+,;=:[]<>\""
  private static let pathPunctuation = "-_.~$&+,/:;=@"
  private static let maxQueryParameters = 10_000

  /// Checks a text as `url.ParseRequestURI` does, for which `#` is a character like others.
  package static func check(_ text: String) throws(FormatError) {
    _ = try RequestURL(Array(text.utf8)[...], isRequest: true)
  }

  /// Parses a text that passes `check`, which may have a fragment.
  package init(_ text: String) throws(FormatError) {
    try Self.check(text)
    let (reference, fragment) = Array(text.utf8)[...].cut(at: "#")
    try self.init(reference, isRequest: false)
    do {
      self.fragment = try Self.unescaped(fragment ?? [])
    } catch {
      throw FormatError("parse \(goQuoted(text)): \(error.message)")
    }
  }

  private init(_ text: Bytes, isRequest: Bool) throws(FormatError) {
    do {
      try parse(text, isRequest: isRequest)
    } catch {
      throw FormatError("parse \(goQuoted(text.text)): \(error.message)")
    }
  }

  /// With the port, if there is one.
  package var host: String { hostAndPort[...].text }

  /// Without the port, and without the brackets of an IPv6 address.
  package var hostname: String {
    let name = hostAndPort[..<(portColon ?? hostAndPort.count)]
    return name.starts(with: "[".utf8) && name.last == UInt8(ascii: "]")
      ? name.dropFirst().dropLast().text : name.text
  }

  package var port: String { portColon.map { hostAndPort[($0 + 1)...].text } ?? "" }

  private var portColon: Int? {
    hostAndPort.lastIndex(of: UInt8(ascii: ":")).flatMap { Self.isPort(hostAndPort[$0...]) ? $0 : nil }
  }

  package var queryLength: Int { rawQuery?.count ?? 0 }

  /// The parameters in their order. Malformed ones are left out.
  package var query: [(name: String, value: String)] {
    let pairs = (rawQuery ?? []).fields(separatedBy: "&", limit: Self.maxQueryParameters + 1)
    guard pairs.count <= Self.maxQueryParameters else { return [] }
    return pairs.compactMap { pair in
      let (name, value) = pair.map { $0 == UInt8(ascii: "+") ? 0x20 : $0 }[...].cut(at: "=")
      guard !pair.isEmpty, !pair.contains(UInt8(ascii: ";")), let name = try? Self.unescaped(name),
        let value = try? Self.unescaped(value ?? [])
      else { return nil }
      return (name[...].text, value[...].text)
    }
  }

  private mutating func parse(_ text: Bytes, isRequest: Bool) throws(FormatError) {
    guard text.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
      throw FormatError("net/url: invalid control character in URL")
    }
    if text.isEmpty { throw FormatError("empty url") }
    if text.elementsEqual("*".utf8) { return escapedPath = "*" }
    var rest = text
    if case (let name, let after?) = text.cut(at: ":"), name.isAlphanumeric(or: "+-.") {
      guard let first = name.first else { throw FormatError("missing protocol scheme") }
      if first.isLetter { (scheme, rest) = (name.text.lowercased(), after) }
    }
    (rest, rawQuery) = rest.cut(at: "?")
    guard rest.starts(with: "/".utf8) else {
      if scheme.isEmpty { throw FormatError("invalid URI for request") }
      return opaque = rest
    }
    if rest.starts(with: "//".utf8), !scheme.isEmpty || !(isRequest || rest.starts(with: "///".utf8)) {
      let authority = rest.dropFirst(2).cut(at: "/").before
      try parseAuthority(authority)
      rest = rest.dropFirst(2 + authority.count)
    }
    let path = try Self.unescaped(rest)
    escapedPath = rest.isAlphanumeric(or: Self.pathPunctuation + "!'()*[]%") ? rest.text : Self.escaped(path)
  }

  private mutating func parseAuthority(_ authority: Bytes) throws(FormatError) {
    guard let at = authority.lastIndex(of: UInt8(ascii: "@")) else { return try parseHost(authority) }
    try parseHost(authority[(at + 1)...])
    guard authority[..<at].isAlphanumeric(or: "-._:~!$&'()*+,;=%@") else {
      throw FormatError("net/url: invalid userinfo")
    }
    userInfo = try Self.unescaped(authority[..<at])
  }

  private mutating func parseHost(_ text: Bytes) throws(FormatError) {
    if text.dropFirst().contains(UInt8(ascii: "[")) { throw FormatError("invalid IP-literal") }
    let isLiteral = text.starts(with: "[".utf8)
    var end = text.endIndex
    if isLiteral {
      guard let bracket = text.lastIndex(of: UInt8(ascii: "]")) else {
        throw FormatError("missing ']' in host")
      }
      end = bracket + 1
    } else if scheme == "http" || scheme == "https" {
      end = text.firstIndex(of: UInt8(ascii: ":")) ?? end
    } else {
      // The URLs of databases may list several hosts, each with a port.
      end = text.lastIndex(of: UInt8(ascii: ":")) ?? end
    }
    guard Self.isPort(text[end...]) else {
      throw FormatError("invalid port \(goQuoted(text[end...].text)) after host")
    }
    hostAndPort = try Self.unescaped(text, isHost: true)
    guard isLiteral else { return }
    let literal = hostAndPort.dropFirst().dropLast(text[end...].count + 1).text
    let address: IPAddress
    do {
      address = try AddressSyntax.address(literal).address
    } catch {
      throw FormatError("invalid host: " + error.message)
    }
    guard address.isIPv6 else { throw FormatError("invalid IP-literal") }
  }

  /// Nothing, or a colon and digits.
  private static func isPort(_ text: Bytes) -> Bool {
    text.isEmpty || (text.starts(with: ":".utf8) && text.dropFirst().allSatisfy(\.isDigit))
  }

  private static func unescaped(_ text: Bytes, isHost: Bool = false) throws(FormatError) -> [UInt8] {
    var result: [UInt8] = []
    var rest = text
    while let byte = rest.first {
      guard byte == UInt8(ascii: "%") else {
        if isHost, byte < 0x80, !rest.prefix(1).isAlphanumeric(or: hostPunctuation) {
          throw FormatError("invalid character \(goQuoted(rest.prefix(1).text)) in host name")
        }
        result.append(rest.removeFirst())
        continue
      }
      let digits = rest.prefix(3).dropFirst()
      // Of ASCII, a host may escape only the percent sign that begins the zone of an IPv6 address.
      guard digits.count == 2, digits.isAlphanumeric(or: ""), let value = UInt8(digits.text, radix: 16),
        !isHost || value >= 0x80 || value == byte
      else { throw FormatError("invalid URL escape \(goQuoted(rest.prefix(3).text))") }
      result.append(value)
      rest = rest.dropFirst(3)
    }
    return result
  }

  private static func escaped(_ path: [UInt8]) -> String {
    PercentEncoding.encode(path) { $0.isLetter || $0.isDigit || pathPunctuation.utf8.contains($0) }
  }
}
