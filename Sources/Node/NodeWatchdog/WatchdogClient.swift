internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import NIOCore
internal import NIOPosix
internal import Timing

/// The requests of `tern watchdog`. None names a resource version to read at, so all reads are linearizable.
final class WatchdogClient {
  private static let path = "/api/v1/nodes"

  private let kubeconfig: String
  private let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  private var client: KubeClient?

  init(kubeconfig: String) { self.kubeconfig = kubeconfig }

  /// Nil if there is none. Unlike a 404, an empty list cannot come from something that is no API server.
  func node(_ name: String) async throws -> Node? { try await nodes(matching: "metadata.name=\(name)").first }

  func nodes(matching fields: String = "") async throws -> [Node] {
    let query = ListOptions(fieldSelector: fields).query
    let list = try await send("GET", Self.path, query: query, within: .seconds(fields.isEmpty ? 30 : 4))
      .json()
    guard list.string(at: "kind") == "NodeList" else {
      throw APIStatus(code: 500, reason: "InternalError", message: "the response is no list of Nodes")
    }
    return list.array(at: "items").map { Node($0) }
  }

  func update(_ node: Node) async throws {
    _ = try await send("PUT", "\(Self.path)/\(node.name)", body: node.json.encoded(), within: .seconds(4))
  }

  /// After a failure the kubeconfig is read again, because the servers may have changed.
  private func send(
    _ method: String, _ path: String, query: [(name: String, value: String)] = [], body: [UInt8] = [],
    within limit: Duration
  ) async throws -> RawResponse {
    let options = KubeClient.Options(spreads: true)
    let current =
      try client ?? KubeClient(KubeConfig.load(path: kubeconfig), group: threads, options: options)
    client = current
    let timeout = APIStatus(code: 504, reason: "Timeout", message: "no API server has responded in time")
    do {
      return try await withTimeout(limit, throwing: timeout) {
        try await current.raw(method, path, query: query, body: body)
      }
    } catch {
      current.close()
      client = nil
      throw error
    }
  }
}
