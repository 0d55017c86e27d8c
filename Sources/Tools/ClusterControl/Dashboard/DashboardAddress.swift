package import StoreConfiguration

/// Where a dashboard listens.
package enum DashboardAddress {
  /// The kernel picks the port, so that several clusters can run side by side.
  package static let standard = "127.0.0.1:0"

  /// Parses `host:port`, where port 0 is any free one.
  package static func parse(_ text: String) -> Address? {
    guard text.hasSuffix(":0") else { return Address(text) }
    return Address(text.dropLast() + "1").map { Address(host: $0.host, port: 0) }
  }

  package static func warning(for address: Address) -> String? {
    guard !address.isLoopback else { return nil }
    return "warning: the dashboard on \(address.host) serves plain HTTP, so the network can read its token. "
      + "Prefer a loopback address and an SSH tunnel."
  }
}
