import HTTP
import KubeClient
import KubeObject
import MachineState
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import MachineService

@Suite struct ScrapeTargetsTests {
  /// The writes of a master, as the method, the last segment of the path, and the selectors.
  private func writes(of configuration: MachineConfiguration, servicesExist: Bool) async throws -> [String] {
    let group = MultiThreadedEventLoopGroup.singleton
    let seen = Mutex<[String]>([])
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { request in
      guard request.method != "GET" else {
        let missing = APIStatus(code: 404, reason: "NotFound", message: "not found").json.encoded()
        return .full(status: servicesExist ? 200 : 404, headers: [:], body: servicesExist ? [] : missing)
      }
      _ = try? await request.body.collect(upTo: 1 << 20)
      let query = QueryItems(request.query)
      let name = request.path.split(separator: "/").last.map(String.init)
      let words = [request.method, name, query["fieldSelector"], query["labelSelector"]].compactMap(\.self)
      seen.withLock { $0.append(words.joined(separator: " ")) }
      return .full(status: 200, headers: [:], body: [])
    }
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false)
    let client = try KubeClient(KubeConfig(server: address), group: group)
    let node: JSONValue = ["metadata": ["name": "m1", "uid": "1"]]
    try await MasterUpkeep.publishScrapeTargets(of: configuration, on: node, client)
    client.close()
    await server.drain(deadline: .now())
    return seen.withLock { $0 }
  }

  @Test func `a Service is only created if it is missing`() async throws {
    let slices = ["PATCH kube-scheduler-m1", "PATCH kube-controller-manager-m1"]

    #expect(try await writes(of: .firstMaster, servicesExist: true) == slices)
    #expect(
      try await writes(of: .firstMaster, servicesExist: false) == slices.flatMap { ["POST services", $0] })
  }

  @Test func `a role that has left its port loses the slice that Tern wrote`() async throws {
    var configuration = MachineConfiguration.firstMaster
    configuration.arguments[.scheduler] = ["--secure-port=0"]

    let found = try await writes(of: configuration, servicesExist: true)

    let own = "metadata.name=kube-scheduler-m1 endpointslice.kubernetes.io/managed-by=control-plane.tern.dev"
    #expect(found == ["DELETE endpointslices " + own, "PATCH kube-controller-manager-m1"])
  }
}
