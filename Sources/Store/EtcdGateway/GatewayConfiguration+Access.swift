import StoreConfiguration

extension GatewayConfiguration {
  func allows(origin: String) -> Bool {
    allowedOrigins.contains("*") || allowedOrigins.contains(origin)
  }

  /// - Parameter host: The value of a `Host` header, which may have a port.
  func allows(host: String) -> Bool {
    guard !allowedHosts.isEmpty, !allowedHosts.contains("*") else { return true }
    let name = host.hasPrefix("[") ? host.dropFirst().prefix { $0 != "]" } : host.prefix { $0 != ":" }
    return allowedHosts.contains { $0.lowercased() == name.lowercased() }
  }
}
