import KubeClient
import KubeObject
import Testing
import WebhookClient

@Suite struct WebhookEndpointTests {
  @Test func `a clientConfig gives a host, a port and an escaped path`() throws {
    let table = #"""
      {"url": "https://a"} | a 443 /
      {"url": "https://[::1]:8443/b/"} | ::1 8443 /b
      {"url": "https://a/b c\r\né"} | a 443 /b%20c%0D%0A%C3%A9
      {"service": {"namespace": "n", "name": "s"}} | s.n.svc 443 /
      {"service": {"namespace": "n", "name": "s", "port": 1, "path": "/b/"}} | s.n.svc 1 /b
      {"url": "http://a"} | "http://a" is not a valid https URL
      {"url": "https://u@a"} | "https://u@a" is not a valid https URL
      {} | webhook configuration must have either service or URL
      """#
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      let config = try JSONValue.parse(Array(parts[0].utf8))
      let result: String
      do {
        let endpoint = try WebhookEndpoint(clientConfig: config)
        result = "\(endpoint.address.host) \(endpoint.address.port) \(endpoint.path)"
      } catch {
        result = error.message
      }
      #expect(result == parts[1])
    }
  }

  @Test func `a CA bundle replaces the system's CAs`() throws {
    let plain = try WebhookEndpoint(clientConfig: ["url": "https://a"])
    let pinned = try WebhookEndpoint(clientConfig: ["url": "https://a", "caBundle": "AQID"])
    #expect(plain.config.trust == .system)
    #expect(pinned.config.trust == .caBundle(.bytes([1, 2, 3])))
  }
}
