import HTTP
import KubeClient
import KubeObject
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import KubeMonitor

/// An API server with one node, which can refuse all requests for pods and fail its readiness check.
private final class FakeServer: Sendable {
  let isRestricted = Atomic(true)

  func start(port: Int) async throws -> WebServer {
    try await WebServer.start(
      host: "127.0.0.1", port: port, group: MultiThreadedEventLoopGroup.singleton, tls: nil
    ) {
      self.respond(to: $0)
    }
  }

  private func respond(to request: WebRequest) -> WebResponse {
    let isRestricted = isRestricted.load(ordering: .relaxed)
    if request.path == "/readyz" {
      let text = isRestricted ? "[+]ping ok\n[-]etcd failed: reason withheld\n" : "ok"
      return .full(status: isRestricted ? 500 : 200, headers: [:], body: Array(text.utf8))
    }
    if request.path.hasSuffix("/pods"), isRestricted { return .full(status: 403, headers: [:], body: []) }
    if request.query?.contains("watch=true") == true {
      return .stream(status: 200, headers: ["content-type": "application/json"]) { writer in
        let bookmark: JSONValue = ["type": "BOOKMARK", "object": ["metadata": ["resourceVersion": "1"]]]
        while true {
          try await writer.write(bookmark.encoded() + [0x0A])
          try await Task.sleep(for: .milliseconds(50))
        }
      }
    }
    let items: [JSONValue] = request.path.hasSuffix("/nodes") ? [node("a")] : []
    let list: JSONValue = ["metadata": ["resourceVersion": "1"], "items": .array(items)]
    return .full(status: 200, headers: ["content-type": "application/json"], body: list.encoded())
  }
}

@Suite struct KubeMonitorTests {
  /// Returns the first view that meets the condition, or the last one after 20 seconds.
  private func view(of monitor: KubeMonitor, when condition: (KubeView) -> Bool) async throws -> KubeView {
    try await eventualValue {
      let view = monitor.view()
      return condition(view) ? view : nil
    }
  }

  @Test func `it reports what fails and why, keeps the last view, and recovers`() async throws {
    let fake = FakeServer()
    var server = try await fake.start(port: 0)
    let port = server.port
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: port, isSecure: false))
    let monitor = try KubeMonitor(config: config, group: MultiThreadedEventLoopGroup.singleton)
    let running = Task { await monitor.run() }
    defer { running.cancel() }

    let refused = try await view(of: monitor) { $0.problems.count == 2 && $0.totals.nodes == 1 }
    #expect(refused.problems.map(\.reason) == [.forbidden, .notReady])
    #expect(refused.apiServers.map(\.message) == ["failing checks: etcd"])

    await server.drain(deadline: .now())
    let down = try await view(of: monitor) {
      $0.problems.map(\.reason) == Array(repeating: .unreachable, count: 4)
    }
    #expect(down.problems.map(\.reason) == Array(repeating: .unreachable, count: 4))
    #expect(down.state == .stale && down.nodes.map(\.name) == ["a"])

    fake.isRestricted.store(false, ordering: .relaxed)
    server = try await fake.start(port: port)
    let back = try await view(of: monitor) { $0.state == .live && $0.apiServers[0].state == .ready }
    #expect(back.state == .live && back.apiServers.map(\.state) == [.ready])
    await server.drain(deadline: .now())
  }
}
