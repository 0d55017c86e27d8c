import KubeClient
import KubeObject
import MachineState
import NFTables
import Testing

@testable import MachineService

@Suite struct ReservedPortsTests {
  private func reserves(_ ports: ReservedPorts, _ element: String) -> Bool {
    ports.chains.allSatisfy {
      $0.rules.contains { $0.contains(" \(element),") || $0.contains(" \(element) }") }
    }
  }

  @Test func `a master reserves the ports of all masters, and leaves its own port 8443 to pods`() {
    var settings = ClusterSettings(masters: 2)
    settings.floatingAddress = IPAddress("10.0.0.10")

    let ports = ReservedPorts(.firstMaster, settings: settings)

    for element in [
      "10.0.0.10 . 8443", "10.0.0.11 . 2379", "10.0.0.12 . 2380", "10.0.0.12 . 6443", "127.0.0.1 . 6443",
      "10.0.0.11 . 10250",
    ] {
      #expect(reserves(ports, element), "\(element)")
    }
    #expect(!reserves(ports, "10.0.0.11 . 8443"))
    #expect(ports.script.contains("ip daddr { 10.0.0.11, 10.0.0.12 } udp dport { 8443, 8444 } dnat"))
    #expect(ports.script.contains("ip daddr != { 10.96.0.0/12 } tcp dport 10250 dnat ip to ip daddr"))
  }

  @Test func `a node reserves its API servers and its own agents' ports`() {
    let node = MachineConfiguration(kind: .node, name: "n", address: IPAddress("fd00::21")!)
    let servers = [
      ServerAddress(host: "fd00::11", port: 6443), ServerAddress(host: "api.example", port: 443),
    ]

    let ports = ReservedPorts(node, servers: servers)

    #expect(reserves(ports, "fd00::11 . 6443") && reserves(ports, "fd00::21 . 10250"))
    #expect(!reserves(ports, "fd00::21 . 6443") && !ports.script.contains("example"))
  }
}
