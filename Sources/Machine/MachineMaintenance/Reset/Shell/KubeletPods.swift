internal import CRI
internal import HTTP2
internal import NIOCore
internal import NIOPosix
internal import ProtobufRPC

/// The sandboxes and containers that a kubelet has made. Those of Docker are not visible through CRI, and those of
/// other CRI clients lack its label.
struct KubeletPods: Sendable {
  private static let label = "io.kubernetes.pod.uid"
  private static let graceSeconds: Int64 = 10

  let endpoint: String

  var socket: String { String(endpoint.trimmingPrefix("unix://")) }

  func count() async throws -> Int {
    try await withClient(timeout: .seconds(10)) { try await Self.sandboxes($0).count }
  }

  func remove() async throws {
    try await withClient(timeout: .seconds(60)) { client in
      let sandboxes = try await Self.sandboxes(client)
      let containers = try await client.listContainers().filter { sandboxes.contains($0.sandboxID) }
      // Stopping a sandbox kills its containers, so they get the chance to leave their volumes in order first.
      await withDiscardingTaskGroup { group in
        for container in containers {
          group.addTask { try? await client.stopContainer(container.id, graceSeconds: Self.graceSeconds) }
        }
      }
      for sandbox in sandboxes {
        try await client.stopSandbox(sandbox)
        try await client.removeSandbox(sandbox)
      }
    }
  }

  private static func sandboxes(_ client: CRIClient) async throws -> Set<String> {
    var own: Set<String> = []
    // The list does not have the labels, but can be filtered by them.
    for uid in Set(try await client.listSandboxes().map(\.metadata.uid)) {
      own.formUnion(try await client.listSandboxes(labels: [label: uid]).map(\.id))
    }
    return own
  }

  private func withClient<Value>(
    timeout: Duration, _ body: (CRIClient) async throws -> Value
  ) async throws -> Value {
    let client = CRIClient(
      .unixSocket(socket), on: MultiThreadedEventLoopGroup.singleton.next(), timeout: timeout)
    defer { client.close() }
    return try await body(client)
  }
}
