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

  static let defaultTimeout = TimeAmount.seconds(1)

  private let client: WebClient
  private let isSecure: Bool
  private let timeout: TimeAmount

  /// Speaks plain HTTP without `tls`. `timeout` is for the head of a response, and its body gets a second more.
  init(tls: TLSClientContext? = nil, timeout: TimeAmount = defaultTimeout) {
    self.timeout = timeout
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
      timeout: timeout)
    return try await withThrowingTaskGroup(of: Response.self) { group in
      defer { group.cancelAll() }
      group.addTask {
        let response = try await client.send(request)
        let body = try await response.body.collect(upTo: 8 << 20)
        return Response(status: response.status, text: String(decoding: body, as: UTF8.self))
      }
      group.addTask {
        // The request's own timeout ends with the response head.
        try await Task.sleep(for: Duration(timeout) + .seconds(1))
        throw WebError.timeout
      }
      guard let response = try await group.next() else { throw WebError.timeout }
      return response
    }
  }

  func close() { client.close() }
}
