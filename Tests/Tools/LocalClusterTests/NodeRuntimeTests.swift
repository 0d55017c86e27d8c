import Configuration
import Testing

@testable import LocalCluster

@Suite("Whether pods can reach the store")
struct NodeRuntimeTests {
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

    #expect(NodeRuntime.exposedAddress(of: [member])?.host == expected)
  }
}
