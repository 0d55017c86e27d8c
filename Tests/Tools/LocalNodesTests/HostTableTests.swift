import StoreConfiguration
import Testing

@testable import LocalNodes

@Suite("The tables of the nodes' host")
struct HostTableTests {
  @Test("given the bridge's chains, which have a rule a line, then the rules are counted")
  func bridge() throws {
    let plan = try AddressPlan.choose(.init(), previous: nil, fixedServices: nil, routes: [])

    let chains = NodeBridge(name: "tern-0", directory: "data").rules(plan, wasForwarding: false)

    #expect(HostTable.ruleCount(of: chains) == 6)
  }

  @Test("given chains on one line, as the store's are, then the rules are counted")
  func store() {
    let chains =
      "chain a { meta skuid { 0, 1 } accept; drop; }; chain b { type filter hook output; jump a; };"

    #expect(HostTable.ruleCount(of: chains) == 3)
  }
}
