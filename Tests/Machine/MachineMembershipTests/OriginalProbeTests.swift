import KubeClient
import Testing

@testable import MachineMembership

@Suite struct OriginalProbeTests {
  @Test func `only a server outside the addresses of a backup needs its CA`() {
    let known = ServerAddress(host: "10.0.0.10", port: 6443)
    let nearby = ServerAddress(host: "10.0.0.20", port: 6443)

    let configs = [known, nearby].map { KubeConfig.probing($0, knownServers: [known], ca: [1]) }

    #expect(configs[0].trust == .anyone)
    #expect(configs[1].trust == .caBundle(.bytes([1])))
  }
}
