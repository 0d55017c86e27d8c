package import KubeClient
internal import NIOPosix

extension KubeConfig {
  /// Runs `body` with a client of its own, and closes that afterwards. `timeout` does not apply to watches.
  package func withClient<Value>(
    timeout: Duration = .seconds(10), _ body: (KubeClient) async throws -> Value
  ) async throws -> Value {
    try await withClient(timeout: timeout, options: KubeClient.Options(), body)
  }

  func withClient<Value>(
    timeout: Duration = .seconds(10), options: KubeClient.Options, _ body: (KubeClient) async throws -> Value
  ) async throws -> Value {
    var client = try KubeClient(self, group: MultiThreadedEventLoopGroup.singleton, options: options)
    defer { client.close() }
    client.timeout = timeout
    return try await body(client)
  }
}
