/// The JSON gateway on the client port.
package struct GatewayConfiguration: Hashable, Sendable {
  package var isEnabled = true
  /// The origins of the web pages that may call it; `*` stands for all.
  package var allowedOrigins: [String] = []
  /// The `Host` headers that are accepted without TLS. If it is empty, all are.
  package var allowedHosts: [String] = []

  package init() {}
}
