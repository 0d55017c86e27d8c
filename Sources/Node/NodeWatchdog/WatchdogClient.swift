internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import NIOCore
internal import NIOPosix
internal import Synchronization
internal import Timing

/// The requests of `tern watchdog`. None names a resource version to read at, so all reads are linearizable.
///
/// A request without a response is repeated on a new connection, and the first response counts. That is safe because
/// each write names a resource version.
final class WatchdogClient: Sendable {
  private static let path = "/api/v1/nodes"
  /// An API server ends a request after a minute.
  private static let timeout = Duration.seconds(64)

  private let kubeconfig: String
  private let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  /// The one that has last got a response. An attempt takes it out, so no attempt closes the client of another.
  private let idleClient = Mutex<KubeClient?>(nil)

  init(kubeconfig: String) { self.kubeconfig = kubeconfig }

  /// Nil if there is none. Unlike a 404, an empty list cannot come from something that is no API server.
  func node(_ name: String, onDelay: @escaping @Sendable () -> Void = {}) async throws -> Node? {
    let query = ListOptions(fieldSelector: "metadata.name=\(name)").query
    let response = try await send(onDelay: onDelay) { try await $0.raw("GET", Self.path, query: query) }
    return try Self.items(of: response).first
  }

  func nodes() async throws -> [Node] {
    try Self.items(of: await send(attempts: 2) { try await $0.raw("GET", Self.path) })
  }

  /// A conflict is no error, since it may be with another attempt. Only a read tells the outcome.
  func update(_ node: Node) async throws {
    try await send { client in
      do {
        _ = try await client.raw("PUT", "\(Self.path)/\(node.name)", body: node.json.encoded())
      } catch let status as APIStatus where status.isConflict {}
    }
  }

  private static func items(of response: RawResponse) throws -> [Node] {
    let list = try response.json()
    guard list.string(at: "kind") == "NodeList" else {
      throw APIStatus(code: 500, reason: "InternalError", message: "the response is no list of Nodes")
    }
    return list.array(at: "items").map { Node($0) }
  }

  /// The attempts are spread evenly over `timeout`. `onDelay` is called when the second begins.
  private func send<Value: Sendable>(
    attempts: Int = 16, onDelay: @escaping @Sendable () -> Void = {},
    _ request: @escaping @Sendable (KubeClient) async throws -> Value
  ) async throws -> Value {
    let failure = APIStatus(code: 504, reason: "Timeout", message: "no API server has responded in time")
    return try await withTimeout(Self.timeout, throwing: failure) {
      try await hedge(upTo: attempts, every: Self.timeout / attempts) { number in
        if number == 1 { onDelay() }
        return try await self.attempt(request)
      }
    }
  }

  /// A new client reads the kubeconfig again, because the servers may have changed.
  private func attempt<Value>(_ request: (KubeClient) async throws -> Value) async throws -> Value {
    let client =
      try idleClient.withLock { $0.take() }
      ?? KubeClient(KubeConfig.load(path: kubeconfig), group: threads, options: .init(spreads: true))
    do {
      let value = try await request(client)
      idleClient.withLock { exchange(&$0, with: client) }?.close()
      return value
    } catch {
      client.close()
      throw error
    }
  }
}
