import KubeClient
import KubeObject
import Testing

@testable import MachineService

@Suite struct ServerListsTests {
  private func servers(_ numbers: [Int]) -> [ServerAddress] {
    numbers.map { ServerAddress(host: "10.0.0.\($0)", port: 6443) }
  }

  @Test func `cluster-info yields its HTTPS servers, and nothing if it is malformed`() throws {
    let plain = ServerAddress(host: "10.0.0.3", port: 80, isSecure: false)
    let config = KubeConfig(server: servers([1])[0], more: servers([2]) + [plain])
    let text = String(decoding: try config.fileContents(user: nil), as: UTF8.self)

    #expect(ServerLists.servers(in: ["data": ["kubeconfig": .string(text)]]) == servers([1, 2]))
    #expect(ServerLists.servers(in: ["data": ["kubeconfig": "clusters: [7"]]).isEmpty)
  }

  @Test func `a node takes the published servers, and keeps host names`() {
    let named = ServerAddress(host: "api.example.org", port: 443)

    #expect(
      ServerLists.following(servers([2, 3]), from: servers([1, 2]) + [named]) == [named] + servers([2, 3]))
    #expect(ServerLists.following([], from: servers([1])) == servers([1]))
  }
}
