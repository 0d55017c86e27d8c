import KubeObject
import Testing

@testable import APIServer

@Suite struct KubernetesEndpointsTests {
  private func endpoints(_ servers: (address: String, port: Int?)...) throws -> KubernetesEndpoints {
    let leases = try servers.map {
      KubernetesEndpoints.Server(address: try #require(IPAddress($0.address)), port: $0.port).lease
    }
    return try #require(KubernetesEndpoints(leases.compactMap { ServerEntry($0) }))
  }

  @Test func `servers are listed once and in order, and only a change is written`() throws {
    let wanted = try endpoints(("10.0.0.10", 6443), ("10.0.0.9", nil), ("10.0.0.9", 6443))

    let made = try #require(wanted.endpoints(existing: nil))
    let slice = try #require(wanted.slice(named: "kubernetes", existing: nil))

    #expect(made.at("subsets")?[0]?["addresses"] == [["ip": "10.0.0.9"], ["ip": "10.0.0.10"]])
    #expect(slice["endpoints"]?.array?.count == 2 && slice["addressType"] == "IPv4")
    #expect(
      wanted.endpoints(existing: made) == nil && wanted.slice(named: "kubernetes", existing: slice) == nil)
    #expect(KubernetesEndpoints([]) == nil)
  }

  @Test func `a second port gets a slice of its own, which goes with either server`() throws {
    let both = try endpoints(("10.0.0.1", 26443), ("10.0.0.1", 16443))
    let second = try #require(both.slice(named: "kubernetes-26443", existing: nil))
    let survivor = try endpoints(("10.0.0.1", 26443))

    #expect(both.sliceNames == ["kubernetes", "kubernetes-26443"] && !both.isObsolete(second))
    #expect(both.endpoints(existing: nil)?["subsets"]?.array?.count == 2)
    #expect(survivor.isObsolete(second) && !survivor.isObsolete(["metadata": ["name": "kubernetes-1"]]))
    #expect(survivor.slice(named: "kubernetes", existing: nil)?["ports"]?[0]?["port"] == 26443)
  }
}
