import KubeObject
import Testing

@testable import NodeNetwork

@Suite struct ForwardingRulesTests {
  private let rules = ForwardingRules(podRanges: [CIDR("10.244.1.0/24")!])

  /// What `iptables -S` prints after the first correction.
  private func listing() throws -> String {
    let script = try #require(rules.correction(of: "-P FORWARD DROP\n", family: .v4))
    let added = script.split(separator: "\n").filter { $0.hasPrefix("-") }.map {
      $0.replacing("-I", with: "-A")
    }
    return (["-P FORWARD DROP", "-N TERN-FORWARD"] + added).joined(separator: "\n")
  }

  @Test func `rules that are in place are left alone, as is a family without pods`() throws {
    #expect(try rules.correction(of: listing(), family: .v4) == nil)
    #expect(rules.correction(of: "-P FORWARD DROP\n", family: .v6) == nil)
  }

  @Test func `another range replaces the rules, and adds no second jump`() throws {
    let moved = ForwardingRules(podRanges: [CIDR("10.244.2.0/24")!])

    let script = try #require(try moved.correction(of: listing(), family: .v4))

    #expect(script.contains("-s 10.244.2.0/24 -i cni0") && script.contains("-d 10.244.2.0/24 -o cni0"))
    #expect(!script.contains("10.244.1.") && !script.contains("-I"))
  }

  @Test func `a flushed FORWARD chain gets its jump again`() throws {
    let flushed = try listing().replacing("-A FORWARD -j TERN-FORWARD", with: "")

    #expect(rules.correction(of: flushed, family: .v4)?.contains("-I FORWARD -j TERN-FORWARD") == true)
  }

  @Test func `without ranges the chain is removed`() throws {
    let script = try ForwardingRules(podRanges: []).correction(of: listing(), family: .v4)

    #expect(script == "*filter\n:TERN-FORWARD - [0:0]\n-D FORWARD -j TERN-FORWARD\n-X TERN-FORWARD\nCOMMIT\n")
  }
}
