import KubeClient
import NIOCore
import NIOPosix
import Testing

@testable import MachineMembership

@Suite struct OriginalProbeTests {
  @Test func `a server that never responds still counts as running`() async throws {
    let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .bind(host: "127.0.0.1", port: 0).get()
    let server = ServerAddress(host: "127.0.0.1", port: try #require(listener.localAddress?.port))

    #expect(await server.acceptsConnections())
    try await listener.close()

    #expect(await !server.acceptsConnections())
  }
}
