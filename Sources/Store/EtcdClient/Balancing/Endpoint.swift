internal import Primitives

/// Where a member serves the etcd v3 API.
package struct Endpoint: Hashable, Sendable, CustomStringConvertible {
  /// A name, an IPv4 address, or an IPv6 address without brackets.
  package let host: String
  /// 1…65535.
  package let port: Int
  /// True for `https://` and false for `http://`. Without a scheme, a client with TLS files uses TLS.
  package let usesTLS: Bool?

  package init(host: String, port: Int, usesTLS: Bool? = nil) {
    self.host = host
    self.port = port
    self.usesTLS = usesTLS
  }

  /// `host:port` with `http://`, `https://` or no scheme. The port defaults to 2379; IPv6 hosts stand in brackets.
  package init(parsing text: some StringProtocol) throws(EndpointError) {
    var rest = Substring(text).trimmingSpaces()
    var usesTLS: Bool?
    if let separator = rest.firstRange(of: "://") {
      let scheme = String(rest[..<separator.lowerBound])
      guard scheme == "http" || scheme == "https" else {
        throw EndpointError(text: String(text), reason: .scheme(scheme))
      }
      usesTLS = scheme == "https"
      rest = rest[separator.upperBound...]
    }
    if rest.hasSuffix("/") { rest.removeLast() }
    var port = Self.defaultPort
    let afterBrackets = rest.lastIndex(of: "]") ?? rest.startIndex
    if let colon = rest[afterBrackets...].lastIndex(of: ":") {
      guard let number = Int(rest[rest.index(after: colon)...]), (1...65535).contains(number) else {
        throw EndpointError(text: String(text), reason: .port)
      }
      port = number
      rest = rest[..<colon]
    }
    if rest.hasPrefix("["), rest.hasSuffix("]") {
      rest = rest.dropFirst().dropLast()
    } else if rest.contains(":") {
      throw EndpointError(text: String(text), reason: .bareIPv6)
    }
    guard !rest.isEmpty, !rest.contains("/"), !rest.contains(" ") else {
      throw EndpointError(text: String(text), reason: .host)
    }
    self.init(host: String(rest), port: port, usesTLS: usesTLS)
  }

  /// A comma-separated list, as `--endpoints` takes it; at least one.
  package static func list(parsing text: String) throws(EndpointError) -> [Endpoint] {
    var endpoints: [Endpoint] = []
    for part in text.split(separator: ",") {
      let endpoint = try Endpoint(parsing: part)
      if !endpoints.contains(endpoint) { endpoints.append(endpoint) }
    }
    guard !endpoints.isEmpty else { throw EndpointError(text: text, reason: .host) }
    return endpoints
  }

  package var description: String {
    HostText.joined(host, port: port)
  }

  /// The scheme says how to reach a member, not which one it is.
  package static func == (left: Endpoint, right: Endpoint) -> Bool {
    left.host == right.host && left.port == right.port
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(host)
    hasher.combine(port)
  }

  private static let defaultPort = 2379
}

/// Why a text names no endpoint, and what would.
package struct EndpointError: Error, Hashable, Sendable, CustomStringConvertible {
  package enum Reason: Hashable, Sendable {
    case scheme(String), port, host, bareIPv6
  }

  package let text: String
  package let reason: Reason

  package var description: String {
    switch reason {
    case .scheme(let scheme):
      "endpoint \"\(text)\": \(scheme):// is not supported; write host:port, http://host:port or https://host:port"
    case .port: "endpoint \"\(text)\": the port must be a number from 1 to 65535, as in 127.0.0.1:2379"
    case .host: "endpoint \"\(text)\": write host:port, as in 127.0.0.1:2379"
    case .bareIPv6: "endpoint \"\(text)\": put the IPv6 address in brackets, as in [::1]:2379"
    }
  }
}

extension Substring {
  fileprivate func trimmingSpaces() -> Substring {
    var trimmed = self.drop { $0 == " " }
    while trimmed.last == " " { trimmed.removeLast() }
    return trimmed
  }

  fileprivate func firstRange(of needle: String) -> Range<Index>? {
    var start = startIndex
    while start < endIndex {
      if self[start...].hasPrefix(needle) { return start..<index(start, offsetBy: needle.count) }
      start = index(after: start)
    }
    return nil
  }
}
