import Configuration
import HTTP
import NIOCore
import NIOPosix
import TLS

/// Sends requests that a paused or frozen server cannot hold up for long.
struct HTTPProbe: Sendable {
  struct Response: Sendable {
    var status: Int
    var text: String
  }

  private let client: WebClient
  private let isSecure: Bool

  /// Speaks plain HTTP without `tls`.
  init(tls: TLSClientContext? = nil) {
    client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: .init(tls: tls))
    isSecure = tls != nil
  }

  func get(_ path: String, from address: Address) async throws -> Response {
    try await send("GET", path, to: address)
  }

  func send(_ method: String, _ path: String, to address: Address) async throws -> Response {
    let request = WebClientRequest(
      method: method, host: address.isWildcard ? "localhost" : address.host, port: address.port,
      secure: isSecure, path: path,
      timeout: .seconds(1))
    return try await withThrowingTaskGroup(of: Response.self) { group in
      defer { group.cancelAll() }
      group.addTask {
        let response = try await client.send(request)
        let body = try await response.body.collect(upTo: 8 << 20)
        return Response(status: response.status, text: String(decoding: body, as: UTF8.self))
      }
      group.addTask {
        // The request's own timeout ends with the response head.
        try await Task.sleep(for: .seconds(2))
        throw WebError.timeout
      }
      guard let response = try await group.next() else { throw WebError.timeout }
      return response
    }
  }

  func close() { client.close() }
}
