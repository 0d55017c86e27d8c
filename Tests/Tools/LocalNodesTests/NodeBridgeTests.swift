import StoreConfiguration
import Testing

@testable import LocalNodes

@Suite("The packet filter of the nodes' bridge")
struct NodeBridgeTests {
  private func rules(wasForwarding: Bool) throws -> [Substring] {
    let plan = try AddressPlan.choose(.init(), previous: nil, fixedServices: nil, routes: [])
    return NodeBridge(name: "tern-0", directory: "data").rules(plan, wasForwarding: wasForwarding).split(
      separator: "\n"
    )
    .map { $0.drop { $0 == " " } }
  }

  @Test("given a machine that did not forward, then it forwards only for bridges", arguments: [true, false])
  func forwarding(wasForwarding: Bool) throws {
    #expect(try rules(wasForwarding: wasForwarding).contains("drop") == !wasForwarding)
  }

  @Test("given firewalld, whose chains have the policy accept, then its command is named")
  func firewalld() {
    let chains =
      "table inet firewalld {\n chain filter_FORWARD {\n type filter hook forward; policy accept;\n }\n}"

    let warnings = NodeBridge(name: "tern-0", directory: "data").firewallWarnings(chains: chains)

    #expect(warnings.map { $0.hasSuffix("--zone=trusted --add-interface=tern-0`") } == [true])
  }

  @Test("given API servers on the bridge, then other machines cannot connect to them")
  func input() throws {
    let rule: Substring = #"iifname != { "tern-0", "lo" } ip daddr 172.30.0.0/24 ct state new drop"#

    #expect(try rules(wasForwarding: true).contains(rule))
  }
}
