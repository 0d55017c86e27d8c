import KubeClient
import NIOCore
import NIOPosix
import Testing

@testable import MachineMembership

@Suite struct OriginalProbeTests {
  @Test func `only a server outside the addresses of a backup needs its CA`() {
    let known = ServerAddress(host: "10.0.0.10", port: 6443)
    let nearby = ServerAddress(host: "10.0.0.20", port: 6443)

    let probes = [known, nearby].map { OriginalProbe($0, known: [known], ca: [1]) }

    #expect(probes[0].verification == nil)
    #expect(probes[1].verification?.trust == .caBundle(.bytes([1])))
  }

  @Test func `a timeout is told apart from a refusal`() {
    #expect(OriginalProbe.State(isFound: false, after: .milliseconds(1)) == .absent)
    #expect(OriginalProbe.State(isFound: false, after: OriginalProbe.connectTimeout) == .silent)
    #expect(OriginalProbe.State(isFound: true, after: .seconds(20)) == .running)
  }

  @Test func `a server that never responds still counts as running`() async throws {
    let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .bind(host: "127.0.0.1", port: 0).get()
    let server = ServerAddress(host: "127.0.0.1", port: try #require(listener.localAddress?.port))

    #expect(await server.acceptsConnections())
    try await listener.close()

    #expect(await !server.acceptsConnections())
  }
}
