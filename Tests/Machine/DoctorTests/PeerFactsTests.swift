import KubeClient
import KubeObject
import MachineState
import Testing

@testable import Doctor

@Suite struct PeerFactsTests {
  private var facts = PeerFacts(
    ownAddress: IPAddress("10.0.0.11")!,
    peers: Peer.all(of: .master, cluster: .with(masters: 3), servers: []).map { peer in
      let ports = peer.ports.map {
        Peer.Port(
          number: $0.number, hasPings: $0.hasPings, connection: .accepted, respondsToPings: $0.hasPings)
      }
      return Peer(name: peer.name, host: peer.host, ports: ports, echo: .all(mtu: 1500), clockLead: .zero)
    })

  private mutating func powerOff(_ index: Int) {
    let peer = facts.peers[index]
    facts.peers[index] = Peer(
      name: peer.name, host: peer.host, ports: peer.ports.map { .init(number: $0.number) })
  }

  @Test func `open paths pass`() {
    #expect(facts.peers.map(\.name) == ["m2", "m3"])
    #expect(facts.findings.map(\.check) == ["reachability", "mtu", "clock"])
    #expect(facts.findings.faults == [])
  }

  @Test mutating func `an only master does not confirm its clock through the API's address`() {
    facts.peers.removeLast()

    facts.ownEndpoint = facts.peers[0].host

    #expect(facts.findings.map(\.check) == ["reachability", "mtu"])
  }

  @Test func `a node probes no port of the store`() {
    let servers = [
      ServerAddress(host: "10.0.0.10", port: 8443), ServerAddress(host: "10.0.0.11", port: 6443),
    ]

    let peers = Peer.all(of: .node, cluster: .with(masters: 1), servers: servers)

    #expect(peers.map { $0.ports.map(\.number) } == [[6443], [8443]])
  }

  @Test(arguments: [
    (MachineConfiguration.master, [[6443, 2379, 2380, 10250], [10250]]), (.node, [[6443], []]),
  ])
  func `only the cluster's present machines are probed`(machine: MachineConfiguration, ports: [[Int]]) {
    let nodes = [("m2", "10.0.0.12"), ("n2", "10.0.0.22"), ("liar", "169.254.0.1"), ("lost", "")].map {
      NodeFacts.Node(name: $0, address: IPAddress($1))
    }
    let servers = ["10.0.0.11", "10.0.0.12"].map { ServerAddress(host: $0, port: 6443) }

    let peers = Peer.all(
      of: machine, cluster: machine.kind == .master ? .with(masters: 2) : ClusterOutline(), servers: servers,
      nodes: nodes
    )

    #expect(peers.map(\.name) == ["m2", "n2"])
    #expect(peers.map { $0.ports.map(\.number) } == ports)
  }

  @Test mutating func `a machine can join while one master is down, but not while all are`() {
    (facts.isPreflight, facts.needsServer) = (true, true)

    powerOff(0)
    #expect(facts.findings.faults == ["warning reachability"])

    powerOff(1)
    #expect(facts.findings.faults.last == "error reachability")
  }

  @Test mutating func `a blocked port of the store is opened for this machine alone`() throws {
    facts.isPreflight = true
    facts.peers[0].ports[2].connection = .failed

    let finding = try #require(facts.findings.firstFault)

    #expect(finding.severity == .error)
    #expect(finding.problem == "a firewall blocks TCP port 2380 of m2 (10.0.0.12)")
    #expect(finding.remedy.contains("\nufw allow proto tcp from 10.0.0.11 to any port 2380"))
  }

  @Test mutating func `lost pings and lost large packets are warnings`() {
    facts.peers[0].ports[0].respondsToPings = false
    facts.peers[1].echo = .onlySmall(mtu: 9000)

    #expect(facts.findings.faults == ["warning reachability", "warning mtu"])
  }

  @Test(arguments: [(1, []), (-30, ["warning clock"]), (300, ["error clock"]), (-3600, ["error clock"])])
  mutating func `skew is an error once certificates fail`(seconds: Int, faults: [String]) {
    facts.peers[0].clockLead = .seconds(seconds)

    #expect(facts.findings.faults == faults)
  }

  @Test(arguments: [(100, 160, 0), (40, 101, 0), (131, 132, 30), (69, 70, -30)])
  func `a slow response is no skew`(sent: Int, received: Int, lead: Int) {
    let found = PeerFacts.clockLead(
      serverTime: .seconds(100), sent: .seconds(sent), received: .seconds(received))

    #expect(found == .seconds(lead))
  }

  @Test func `a Date header is read`() {
    #expect(PeerFacts.time(ofHTTPDate: "Sun, 06 Nov 1994 08:49:37 GMT") == .seconds(784_111_777))
    #expect(PeerFacts.time(ofHTTPDate: "Sun, 06 Nov") == nil)
  }
}
