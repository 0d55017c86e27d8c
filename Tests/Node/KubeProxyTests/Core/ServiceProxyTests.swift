import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

@Suite struct ServiceProxyTests {
  @Test(arguments: ServiceProxy.Watch.allCases.filter { $0 != .lostNodes })
  func `nothing is programmed until every watch is synced`(last: ServiceProxy.Watch) throws {
    var harness = try ProxyHarness(synced: false)
    for watch in ServiceProxy.Watch.allCases where watch != last {
      #expect(harness.change(.replace([], resourceVersion: "1"), watch) == nil)
    }
    #expect(harness.change(.replace([], resourceVersion: "1"), last)?.layout != nil)
  }

  @Test func `a relist changes only what differs`() throws {
    var harness = try ProxyHarness(services: [service(), service("a", number: 2)], slices: [slice("1")])
    #expect(harness.change(.replace([try slice("1")], resourceVersion: "2"), .slices) == nil)
    let update = harness.change(.replace([try service()], resourceVersion: "2"), .services)
    #expect(update?.changes.map(\.frontend.description) == ["10.96.0.2:80/tcp"])
  }

  @Test func `changes during an update become one update after it`() throws {
    var harness = try ProxyHarness(services: [service()])
    harness.deliver(.put(try slice("1")), to: .slices)
    #expect(harness.proxy.takeEffects().count == 1)
    for endpoint in ["2", "3"] { #expect(harness.change(.put(try slice(endpoint)), .slices) == nil) }
    harness.proxy.updateSucceeded(at: harness.time)
    let change = harness.proxy.takeEffects().first?.changes.first
    #expect(change?.old?.endpoints.numbers == [1])
    #expect(change?.new?.endpoints.numbers == [3])
  }

  @Test func `failures lead to replacements with a back-off, and in the end to ill health`() throws {
    var harness = try ProxyHarness(services: [service()])
    harness.deliver(.put(try slice("1")), to: .slices)
    _ = harness.proxy.takeEffects()
    var attempts = 0
    while harness.proxy.isHealthy(at: harness.uptime), attempts < 100 {
      harness.proxy.updateFailed(at: harness.time)
      harness.uptime = harness.proxy.deadline ?? harness.uptime
      _ = harness.proxy.handle(.timer, at: harness.time)
      #expect(harness.proxy.takeEffects().first?.layout != nil)
      attempts += 1
    }
    #expect((10...20).contains(attempts))
    harness.proxy.updateSucceeded(at: harness.time)
    #expect(harness.proxy.isHealthy(at: harness.uptime))
  }

  @Test func `rules that are lost during an update are replaced after it`() throws {
    var harness = try ProxyHarness(services: [service()])
    harness.deliver(.put(try slice("1")), to: .slices)
    _ = harness.proxy.takeEffects()
    _ = harness.proxy.rulesWereLost(at: harness.time)
    harness.proxy.updateSucceeded(at: harness.time)
    #expect(harness.settle()?.layout != nil)
  }

  @Test func `only UDP flows to endpoints that no longer serve are stale`() throws {
    let udp = "port: 8080, protocol: UDP"
    let dns = try service(port: "port: 53, nodePort: 30053, protocol: UDP")
    var harness = try ProxyHarness(services: [dns], slices: [slice("1", port: udp)])
    #expect(
      harness.change(.put(try slice("1", "2", port: udp)), .slices)?.staleFlows.families(of: .udp) == [])

    let update = harness.change(.put(try slice("2", port: udp)), .slices)
    let stale = try #require(update).staleFlows
    func isStale(_ target: String, _ port: UInt16, _ actual: String) throws -> Bool {
      stale.contains(
        .udp, target: Destination(address: try ip(target), port: port),
        actual: Destination(address: try ip(actual), port: 8080), nodeAddresses: [try ip("192.168.0.1")])
    }
    #expect(try isStale("10.96.0.1", 53, "10.244.0.1"))
    #expect(try isStale("192.168.0.1", 30053, "10.244.0.1"))
    #expect(try !isStale("10.96.0.1", 53, "10.244.0.2"))
    #expect(try !isStale("192.168.0.2", 30053, "192.168.0.2"))
  }
}
