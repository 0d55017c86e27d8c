import HTTP
import KubeClient
import KubeObject
import KubeTypes
import NIOCore
import NIOPosix
import Testing

@testable import PodEnvironment

@Suite struct ObjectSourceTests {
  @Test func `a read succeeds at a server that takes more than ten seconds`() async throws {
    let group = MultiThreadedEventLoopGroup.singleton
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { _ in
      try? await Task.sleep(for: .milliseconds(10_500))
      return .full(status: 200, headers: [:], body: Array(#"{"metadata": {"name": "late"}}"#.utf8))
    }
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false)
    let client = try KubeClient(KubeConfig(server: address), group: group)

    let found = try await APIObjectSource(client: client, loop: group.any())
      .get(ConfigMap.self, ObjectKey(namespace: "default", name: "late"))

    #expect(found.json.name == "late")
    client.close()
    await server.drain(deadline: .now())
  }
}
