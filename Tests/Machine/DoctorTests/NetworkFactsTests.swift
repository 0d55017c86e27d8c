import KubeObject
import MachineState
import Testing

@testable import Doctor

extension ClusterOutline {
  /// They are m1 at 10.0.0.11, and so on.
  static func with(masters count: Int) -> ClusterOutline {
    let masters = (1...count).map {
      ClusterSettings.Master(name: "m\($0)", address: IPAddress("10.0.0.1\($0)")!)
    }
    return ClusterOutline(ClusterSettings(name: "test", masters: masters))
  }
}

extension MachineConfiguration {
  static let master = MachineConfiguration(kind: .master, name: "m1", address: IPAddress("10.0.0.11")!)
  static let node = MachineConfiguration(kind: .node, name: "n1", address: IPAddress("10.0.0.21")!)
}

@Suite struct NetworkFactsTests {
  private var facts = NetworkFacts(
    configuration: .master, cluster: .with(masters: 1),
    links: [.init(name: "eth0", mtu: 1500, networks: [CIDR("10.0.0.11/24")!])],
    routes: [
      .init(destination: CIDR("10.0.0.0/24")!, link: "eth0"),
      .init(destination: CIDR("0.0.0.0/1")!, link: "tun0"),
    ])

  @Test func `a good machine passes, also with a VPN for all traffic`() {
    #expect(facts.findings.faults == [])
  }

  @Test mutating func `an address that the machine lacks is an error`() {
    facts.configuration.address = IPAddress("10.0.0.99")!

    #expect(facts.findings.faults == ["error address"])
  }

  @Test(arguments: [(true, true, []), (true, false, ["error ports"]), (false, true, ["error ports"])])
  mutating func `only its own servers may listen on a machine's ports`(
    hasJoined: Bool, isTern: Bool, faults: [String]
  ) {
    facts.hasJoined = hasJoined
    facts.listeners = [.init(port: 6443, role: .apiserver, process: "x (process 7)", isTern: isTern)]

    #expect(facts.findings.faults == faults)
  }

  @Test mutating func `a port that the role's arguments may have moved is only a warning`() {
    facts.configuration.arguments[.scheduler] = ["--secure-port=1"]
    facts.listeners = [.init(port: 10259, role: .scheduler, process: "x (process 7)")]

    #expect(facts.findings.faults == ["warning ports"])
  }

  @Test(arguments: [("10.0.0.0/16", "error"), ("10.96.0.0/16", "error"), ("172.16.0.0/12", "warning")])
  mutating func `the pod network overlaps the machines, the Services or Docker`(
    range: String, severity: String
  ) {
    facts.routes.append(.init(destination: CIDR("172.17.0.0/16")!, link: "docker0"))
    facts.cluster.podNetwork = CIDR(range)!

    #expect(facts.findings.faults == ["\(severity) ranges"])
  }

  @Test(arguments: [
    ("10.0.0.10", 0, true), ("10.0.1.10", 0, false), ("10.0.0.11", 0, false), ("10.0.0.10", 1, false),
  ])
  mutating func `the floating address is on the link, and no machine's own`(
    address: String, claims: Int, isWell: Bool
  ) {
    facts.cluster.floatingAddress = IPAddress(address)
    facts.floatingClaims = (0..<claims).map { "02:00:00:00:00:0\($0)" }

    #expect(facts.findings.faults == (isWell ? [] : ["error floating-address"]))
  }

  @Test mutating func `a pod bridge with larger packets than the link is named`() {
    facts.links?.append(.init(name: "cni0", mtu: 9000, networks: []))

    #expect(facts.findings.faults == ["warning mtu"])
  }
}
