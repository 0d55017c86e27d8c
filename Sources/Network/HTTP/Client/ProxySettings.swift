internal import Glibc

/// Which proxy a request goes through, by the rules of Go's `ProxyFromEnvironment`.
package struct ProxySettings: Sendable, Hashable {
  /// An entry of NO_PROXY.
  private enum Exemption: Hashable {
    case all
    case network([UInt8], prefixLength: Int, port: Int?)
    /// `suffix` begins with a dot.
    case domain(suffix: String, includesItself: Bool, port: Int?)
  }

  package static let direct = ProxySettings { _ in nil }
  /// The settings of this process.
  package static let environment = ProxySettings { name in getenv(name).map { String(cString: $0) } }

  private let secure: Result<Proxy, WebError>?
  private let plain: Result<Proxy, WebError>?
  private let exemptions: [Exemption]
  private let exemptsLoopback: Bool

  /// Reads HTTPS_PROXY, HTTP_PROXY and NO_PROXY, or else their lower-case forms.
  package init(variable: (String) -> String?) {
    func value(_ name: String) -> String? {
      [variable(name), variable(name.lowercased())].compactMap { $0 }.first { !$0.isEmpty }
    }
    func proxy(_ name: String) -> Result<Proxy, WebError>? {
      guard let url = value(name) else { return nil }
      // The value may hold a password, so the message leaves it out.
      guard let proxy = Proxy(url: url) else {
        return .failure(.connect(ConnectError(reason: "\(name) \(Proxy.urlAdvice)")))
      }
      return .success(proxy)
    }
    secure = proxy("HTTPS_PROXY")
    plain = proxy("HTTP_PROXY")
    exemptions = (value("NO_PROXY") ?? "").lowercased().split(separator: ",").compactMap(Self.exemption)
    exemptsLoopback = true
  }

  /// Sends every request through one proxy, as a kubeconfig's `proxy-url` does.
  package init(always proxy: Proxy) {
    secure = .success(proxy)
    plain = .success(proxy)
    exemptions = []
    exemptsLoopback = false
  }

  /// Returns nil for a direct connection. Throws if the variable that applies is malformed.
  package func proxy(host: String, port: Int, secure isSecure: Bool) throws(WebError) -> Proxy? {
    guard let proxy = isSecure ? secure : plain, !(exemptsLoopback && Self.isLoopback(host)) else {
      return nil
    }
    let (name, address) = (host.lowercased(), Self.address(host))
    for exemption in exemptions {
      switch exemption {
      case .all: return nil
      case .network(let network, let length, let only):
        guard let address, address.count == network.count, only == nil || only == port else { continue }
        let difference: [UInt8] = zip(address, network).map { $0 ^ $1 }
        guard let index = difference.firstIndex(where: { $0 != 0 }) else { return nil }
        if index * 8 + difference[index].leadingZeroBitCount >= length { return nil }
      case .domain(let suffix, let includesItself, let only):
        guard address == nil, only == nil || only == port else { continue }
        if (includesItself ? "." + name : name).hasSuffix(suffix) { return nil }
      }
    }
    return try proxy.get()
  }

  /// Whether a connection to this name or address stays on the machine. One to the unspecified address does.
  package static func isLoopback(_ host: String) -> Bool {
    guard let address = address(host) else { return host.lowercased() == "localhost" }
    if address.count == 4 { return address[0] == 127 || address == [0, 0, 0, 0] }
    return address.dropLast().allSatisfy { $0 == 0 } && address[15] <= 1
  }

  /// Returns 4 or 16 bytes. An IPv4-mapped address counts as IPv4.
  static func address(_ text: String) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: 16)
    if inet_pton(AF_INET, text, &bytes) == 1 { return Array(bytes.prefix(4)) }
    guard inet_pton(AF_INET6, String(text.prefix { $0 != "%" }), &bytes) == 1 else { return nil }
    return bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255]) ? Array(bytes.suffix(4)) : bytes
  }

  private static func exemption(_ text: Substring) -> Exemption? {
    let entry = String(text.filter { !$0.isWhitespace })
    if entry == "*" { return .all }
    if let slash = entry.firstIndex(of: "/") {
      guard let network = address(String(entry[..<slash])), let length = UInt8(entry[slash...].dropFirst()),
        Int(length) <= network.count * 8
      else { return nil }
      return .network(network, prefixLength: Int(length), port: nil)
    }
    if let exact = address(entry) { return .network(exact, prefixLength: 128, port: nil) }
    guard let (host, port) = Proxy.hostAndPort(entry[...]) else { return nil }
    if let exact = address(host) { return .network(exact, prefixLength: 128, port: port) }
    let name = host.hasPrefix("*.") ? String(host.dropFirst()) : host
    let isSuffix = name.hasPrefix(".")
    return .domain(suffix: isSuffix ? name : "." + name, includesItself: !isSuffix, port: port)
  }
}
