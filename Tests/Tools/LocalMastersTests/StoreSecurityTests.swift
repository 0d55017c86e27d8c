import StoreConfiguration
import Testing

@testable import LocalMasters

@Suite("Whether pods can reach the store")
struct StoreSecurityTests {
  @Test(
    "given a member's client and peer hosts, then the first that is not loopback is exposed",
    arguments: [
      ("127.0.0.1", "localhost", nil), ("::1", "127.0.0.2", nil), ("0.0.0.0", "127.0.0.1", "0.0.0.0"),
      ("127.0.0.1", "192.0.2.1", "192.0.2.1"),
    ] as [(String, String, String?)])
  func exposed(client: String, peer: String, expected: String?) {
    let member = MemberConfiguration(
      name: "a", client: Address(host: client, port: 1), peer: Address(host: peer, port: 2),
      metrics: Address(host: "0.0.0.0", port: 3))

    #expect(ClusterConfiguration(name: "c", members: [member]).exposedAddress?.host == expected)
  }

  @Test(
    "given TLS, then only ports that demand a certificate are protected",
    arguments: [
      ("", []), ("mode = 'preferred'", [1, 2]), ("client.client-cert-auth = false", [1]),
      ("peer.mode = 'off'", [2]),
    ] as [(String, [Int])])
  func protected(setting: String, open: [Int]) throws {
    let configuration = try ClusterConfiguration.parse(
      """
      cluster = "c"
      members = [{ name = "a", client = "192.0.2.1:1", peer = "192.0.2.1:2", metrics = "192.0.2.1:3" }]
      [tls]
      directory = "certs"
      \(setting)
      """)

    #expect(configuration.unprotectedAddresses.map(\.port) == open)
  }
}
