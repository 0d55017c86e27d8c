import KubeObject
import Testing

@testable import APIServer

@Suite struct ServerEntryTests {
  private let one: KubernetesEndpoints.Server
  private let other: KubernetesEndpoints.Server

  init() throws {
    one = KubernetesEndpoints.Server(address: try #require(IPAddress("fd00::1")), port: 6443)
    other = KubernetesEndpoints.Server(address: try #require(IPAddress("fd00::2")), port: 6443)
  }

  /// Their revisions count from 1.
  private func entries(_ values: JSONValue...) -> [ServerEntry] {
    zip(values, Int64(1)...).compactMap { ServerEntry($0, modRevision: $1) }
  }

  @Test func `a failure is reported over the server's entry, or after its lease has expired`() {
    let listed = ServerEntry.report(other, by: one, among: entries(one.lease, other.lease))
    let expired = ServerEntry.report(other, by: one, among: entries(one.lease))

    #expect(listed == ServerEntry.Report(replacedRevision: 2, ownRevision: 1))
    #expect(expired == ServerEntry.Report(replacedRevision: 0, ownRevision: 1))
    #expect(ServerEntry.report(other, by: one, among: entries(one.lease, other.failureReport)) == nil)
  }

  @Test func `a server that is no endpoint reports nobody, so one endpoint always stays`() {
    #expect(ServerEntry.report(other, by: one, among: entries(one.failureReport, other.lease)) == nil)
    #expect(ServerEntry.report(other, by: one, among: entries(other.lease)) == nil)
    #expect(KubernetesEndpoints(entries(one.failureReport, other.failureReport)) == nil)
  }

  @Test func `a failed server is named in the slice's annotation until it is back`() throws {
    let during = try #require(KubernetesEndpoints(entries(one.lease, other.failureReport)))
    let after = try #require(KubernetesEndpoints(entries(one.lease, other.lease)))

    let reduced = try #require(during.slice(named: "kubernetes", existing: nil))
    let restored = try #require(after.slice(named: "kubernetes", existing: reduced))

    #expect(reduced.annotations["tern.dev/failed-endpoints"] == "[fd00::2]:6443")
    #expect(reduced.array(at: "endpoints").count == 1 && restored.array(at: "endpoints").count == 2)
    #expect(restored.annotations["tern.dev/failed-endpoints"] == nil)
  }
}
