import Testing

@testable import ClusterDNS

@Suite struct UpstreamHealthTests {
  @Test func `a server is asked last only from its second failed check until it responds`() {
    let servers = ["192.0.2.1", "192.0.2.2"].compactMap { UpstreamServer($0) }
    var health = UpstreamHealth()
    let starts = [health.beginChecks(of: servers[0]), health.beginChecks(of: servers[0])]

    let orders = (0..<2).map { _ in
      health.recordFailedCheck(of: servers[0])
      return health.order(of: servers)
    }
    health.endChecks(of: servers[0])

    #expect(starts == [true, false])
    #expect(orders == [servers, [servers[1], servers[0]]])
    #expect(health.order(of: servers) == servers)
  }
}
