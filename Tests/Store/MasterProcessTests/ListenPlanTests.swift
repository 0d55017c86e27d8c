import Host
import StoreConfiguration
import Testing

@testable import MasterProcess

@Suite struct ListenPlanTests {
  private static let tls = "[tls]\ndirectory = \"certs\"\n"
  private static let loopback = HostAddress(ip: "127.0.1.1", place: .loopback)
  private static let own = HostAddress(ip: "10.0.0.11", place: .thisMachine)
  private static let remote = HostAddress(ip: "10.0.0.12", place: .elsewhere)

  /// Plans for member a, with what host-a and host-b resolve to.
  private func plan(a: [HostAddress], b: [HostAddress], _ sections: String = "") throws -> ListenPlan {
    let members = ["a", "b"].map {
      """
      [[members]]
      name = "\($0)"
      client = "host-\($0):2379"
      peer = "host-\($0):2380"
      metrics = "host-\($0):2381"

      """
    }
    let cluster = try ClusterConfiguration.parse("cluster = \"c\"\n" + members.joined() + sections)
    return try ListenPlan(cluster.members[0], in: cluster) { $0 == "host-a" ? a : b }
  }

  private func listeners(_ plan: ListenPlan) -> [String] {
    let member = plan.member
    return (member.listenClientURLs + member.listenPeerURLs + member.listenMetricsURLs).map {
      "\($0.address)"
    }
  }

  private let configured = ["host-a:2379", "host-a:2380", "host-a:2381"]

  @Test(arguments: ["", tls])
  func `a reachable name, and a cluster on one machine, stay as they are`(sections: String) throws {
    for (a, b) in [(Self.own, Self.remote), (Self.loopback, Self.loopback), (Self.loopback, Self.own)] {
      let plan = try plan(a: [a], b: [b], sections)

      #expect(listeners(plan) == configured && plan.notices.isEmpty && plan.warnings.isEmpty)
    }
  }

  @Test(arguments: [("10.0.0.12", "0.0.0.0"), ("fd00::12", "[::]")])
  func `with certificates, a name of loopback stands for all addresses`(peer: String, all: String) throws {
    let plan = try plan(a: [Self.loopback], b: [HostAddress(ip: peer, place: .elsewhere)], Self.tls)

    #expect(listeners(plan) == ["\(all):2379", "\(all):2380", "\(all):2381"])
    #expect(plan.member.peerURL == "https://host-a:2380" && plan.member.clientURL == "https://host-a:2379")
    #expect(plan.notices.count == 3 && plan.notices.allSatisfy { $0.contains("127.0.1.1") })
  }

  @Test(arguments: ["", tls + "mode = \"preferred\"\n", tls + "[tls.peer]\nclient-cert-auth = false\n"])
  func `a peer port that anybody could use is refused instead`(sections: String) {
    let failure = #expect(throws: CommandFailure.self) {
      try plan(a: [Self.loopback], b: [Self.remote], sections)
    }

    #expect(failure?.status == .configuration && failure?.description.contains("127.0.1.1") == true)
  }

  @Test(arguments: ["mode = \"off\"", "client-cert-auth = false"])
  func `a client port that anybody could use stays on loopback`(key: String) throws {
    let plan = try plan(a: [Self.loopback], b: [Self.remote], Self.tls + "[tls.client]\n\(key)\n")

    #expect(listeners(plan) == ["host-a:2379", "0.0.0.0:2380", "0.0.0.0:2381"])
    #expect(plan.warnings.count == 1 && plan.warnings[0].contains("the client port"))
  }

  @Test func `peers that do not resolve are no reason to refuse`() throws {
    let plan = try plan(a: [Self.loopback], b: [])

    #expect(listeners(plan) == configured && plan.warnings.count == 3)
  }

  @Test(arguments: ["", tls])
  func `a name that also has a reachable address listens on both`(sections: String) throws {
    let plan = try plan(a: [Self.loopback, Self.own], b: [Self.remote], sections)

    #expect(listeners(plan) == (2379...2381).flatMap { ["host-a:\($0)", "10.0.0.11:\($0)"] })
  }

  @Test(arguments: [
    ([], loopback, "host-a does not resolve"), ([remote], loopback, "the address of b, so check --name"),
    ([remote], remote, "its link may not be up yet"),
  ])
  func `a host that is not this machine is a failure that may pass`(
    a: [HostAddress], b: HostAddress, words: String
  ) {
    let failure = #expect(throws: CommandFailure.self) { try plan(a: a, b: [b]) }

    #expect(failure?.status == .failure && failure?.description.contains(words) == true)
  }
}
