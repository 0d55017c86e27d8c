import KubeObject
import MachineState
import Testing

@testable import Doctor

@Suite struct FirewallFactsTests {
  private var facts = FirewallFacts(
    configuration: .master, cluster: .with(masters: 2), link: CIDR("10.0.0.11/24")!)

  @Test(arguments: HostFirewall.allCases)
  mutating func `the store is opened only to the other masters`(firewall: HostFirewall) throws {
    facts.active[firewall] = ""

    let commands = try #require(facts.findings.firstFault).remedy.split(separator: "\n").dropFirst()

    let store = commands.filter { $0.contains("2379") || $0.contains("2380") }
    #expect(store.count == 2 && store.allSatisfy { $0.contains("10.0.0.12 ") })
  }

  @Test func `an arbiter is opened only to the masters, also for their broadcasts`() {
    var arbiter = MachineConfiguration.master
    arbiter.kind = .arbiter

    let openings = PortOpening.all(for: arbiter, on: facts.link, cluster: facts.cluster)

    #expect(openings.allSatisfy { $0.source == "10.0.0.12" })
    #expect(
      openings.map { "\($0.transport) \($0.ports)" } == ["tcp [2379, 2380]", "udp [2379]", "udp [6443]"])
  }

  @Test mutating func `only the missing rules are asked for`() throws {
    facts.active[.ufw] = HostFirewall.ufw.commands(
      for: PortOpening.all(for: .master, on: facts.link, cluster: facts.cluster)
    ).joined(separator: "\n")
    #expect(facts.findings.faults == [])

    facts.cluster = .with(masters: 3)

    let commands = try #require(facts.findings.firstFault).remedy.split(separator: "\n").dropFirst()
    #expect(commands.count == 2 && commands.allSatisfy { $0.contains("from 10.0.0.13 ") })
  }

  @Test mutating func `the tunnel is opened only to machines on other links`() throws {
    facts.active[.ufw] = ""
    facts.cluster.machines = ["10.0.0.21", "10.0.1.22"].compactMap { IPAddress($0) }

    let commands = try #require(facts.findings.firstFault).remedy.split(separator: "\n")

    #expect(
      commands.filter { $0.contains("8472") } == [
        "ufw allow proto udp from 10.0.1.22 to any port 8472 comment tern"
      ])
  }

  @Test(arguments: [
    ("ip filter", "FORWARD", false), ("inet filter", "forward", true), ("ip filter", "INPUT", true),
  ])
  mutating func `a chain that drops is named unless the node can add rules to it`(
    table: String, name: String, isNamed: Bool
  ) {
    facts.droppingChains = [.init(table: table, name: name, hook: name.lowercased())]

    #expect(facts.findings.faults == (isNamed ? ["warning firewall"] : []))
  }
}
